// ESLint finds syntax and web APIs that the oldest supported browsers lack. See "make browser-check".
const browserslist = require('browserslist');
const compat = require('eslint-plugin-compat');
const mdn = require('@mdn/browser-compat-data');

/** @type {string[][]} the name and the version of each browser */
const browsers = browserslist().map(browser => browser.split(' '));

/**
 * isSupported reports whether all browsers have a feature.
 * @param {import('@mdn/browser-compat-data').Identifier} feature
 * @returns {boolean}
 */
function isSupported(feature) {
  return browsers.every(([name, version]) => [feature.__compat.support[name]].flat().some(support => {
    const since = parseFloat(String(support.version_added).replace('≤', ''));
    return since <= Number(version) && !support.flags && !support.prefix && !support.alternative_name;
  }));
}

/**
 * newMembers returns the names that no class has in these browsers, such as replaceAll.
 * The plugin misses them, because it does not know the class of a value.
 * @returns {string[]}
 */
function newMembers() {
  const classes = [...Object.values(mdn.api), ...Object.values(mdn.javascript.builtins)];
  const members = classes.flatMap(Object.entries).filter(([, feature]) => feature.__compat);
  const old = new Set(members.filter(([, feature]) => isSupported(feature)).map(([name]) => name));
  return members.map(([name]) => name).filter(name => !old.has(name));
}

/** @type {{object: string, property: string}[]} MDN's names for them are like timeout_static. */
const newStatics = Object.entries(mdn.api).flatMap(([object, members]) => Object.keys(members)
  .filter(name => name.endsWith('_static') && !isSupported(members[name]))
  .map(name => ({object, property: name.replace('_static', '')})));

const message = 'The oldest supported browsers lack this method.';
const methods = newMembers().filter(name => /^[a-z]\w*$/.test(name)).join('|');

/** @type {import('eslint').Linter.Config[]} */
module.exports = [
  compat.configs['flat/recommended'],
  {
    // Firefox 68 lacks the regular expressions of ES2018.
    languageOptions: {ecmaVersion: 2017, sourceType: 'script'},
    settings: {lintAllEsApis: true, ignoreConditionalChecks: true},
    rules: {
      'no-restricted-properties': ['error', ...newStatics.map(method => ({...method, message}))],
      'no-restricted-syntax': ['error', {selector: `CallExpression[callee.property.name=/^(${methods})$/]`, message}],
    },
  },
];
