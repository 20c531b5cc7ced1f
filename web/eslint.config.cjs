// `make lint` runs ESLint on all JavaScript. It is installed outside the checkout.
const { recommended } = require("@eslint/js").configs;

module.exports = [
  // These are no whole scripts: Rust code joins them with others.
  { ignores: ["tests/browser/bench/", "tests/browser/cases/lessons/quick_visitor.js", "tests/browser/src/storage.js"] },
  recommended,
  // tsc knows the browser's names better.
  { rules: { "no-undef": "off" } },
  // Old browsers need a name in each `catch`.
  { files: ["www/loading.js"], rules: { "no-unused-vars": ["error", { caughtErrorsIgnorePattern: "^_$" }] } },
  {
    files: ["www/experiments/*.js"],
    ignores: ["www/experiments/writes.js"],
    rules: {
      "no-restricted-properties": [
        "error",
        ...["put", "cas", "delete"].map((property) => ({ object: "tabraft", property, message: "Use writes.js, which changes only unused keys." })),
      ],
    },
  },
];
