// SPDX-License-Identifier: Apache-2.0
//
// CommonJS, because only require() finds the modules that ./lint installs outside the checkout.
const js = require("@eslint/js");
const globals = require("globals");

module.exports = [
  js.configs.recommended,
  // The servers' pages load Chart.js and Leaflet as classic scripts.
  { files: ["**/web/**"], languageOptions: { globals: { Chart: "readonly", L: "readonly" } } },
  { files: ["**/*.js", "**/*.mjs"], languageOptions: { globals: globals.browser } },
  // Files without a suffix, tests and scripts may run in Node.js.
  {
    files: ["**/!(*.*)", "tests/**/*.{js,mjs}", "scripts/**/*.{js,mjs}"],
    languageOptions: { globals: globals.node },
  },
];
