try {
  // The cast keeps the type checker out of the build, while bundlers still see a literal path.
  module.exports = require(/** @type {string} */ ('../../../out/preload/library.cjs'))
} catch (error) {
  const advice = require('./missing-build.cjs').describeMissingBuild()
  throw advice === undefined ? error : new Error(advice)
}
