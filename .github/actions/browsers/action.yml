name: Browsers
description: Prepares the browsers and the tools of a release build on Ubuntu

runs:
  using: composite
  steps:
    # The image has Firefox, geckodriver and several Chromiums, none of them a snap. Its chromedriver fits Google's Chrome.
    - shell: bash
      run: |
        echo "CHROMIUM=$(command -v google-chrome)" >> "$GITHUB_ENV"
        web/setup.sh browsers
