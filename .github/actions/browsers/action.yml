name: Browsers
description: Prepares the browsers and the tools of a release build on Ubuntu

runs:
  using: composite
  steps:
    - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
      with:
        node-version: 26
    # The image has Firefox, geckodriver and several Chromiums, none of them a snap. Its chromedriver fits Google's Chrome.
    - shell: bash
      run: |
        echo "CHROMIUM=$(command -v google-chrome)" >> "$GITHUB_ENV"
        web/setup.sh browsers
