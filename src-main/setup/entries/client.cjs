try {
  // See library.cjs for the reason for the cast.
  module.exports = require(/** @type {string} */ ('../../../out/preload/client.cjs'))
} catch (error) {
  const advice = require('./missing-build.cjs').describeMissingBuild()
  throw advice === undefined ? error : new Error(advice)
}
