// Stylelint finds styles that the oldest supported browsers lack. See "make browser-check".

/** @type {string[]} A page only looks plainer without these features. The names are MDN's. */
const optional = [
  'at-rules.media.prefers-color-scheme',
  'properties.accent-color',
  'properties.color-scheme',
  'properties.text-decoration-thickness',
  'properties.text-underline-offset',
  'selectors.file-selector-button',
  'selectors.focus-visible',
];

/** @type {import('stylelint').Config} */
module.exports = {
  plugins: [require.resolve('stylelint-browser-compat')],
  overrides: [{files: ['**/*.html'], customSyntax: require.resolve('postcss-html')}],
  rules: {
    'plugin/browser-compat': [true, {allow: {features: optional, partialImplementation: true}}],
    // The plugin misses this value. Write "word-break: break-word".
    'declaration-property-value-disallowed-list': {'overflow-wrap': ['anywhere']},
  },
};
