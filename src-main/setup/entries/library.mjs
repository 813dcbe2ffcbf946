// Node resolves all static imports before it runs any code, so only `require` can explain a missing build. Top-level `await import()` could
// too, but would break programs that `require` a module that imports this one. Bundlers get the ES build, by the condition "module".
// Importing the CommonJS file instead would make Node scan all of its code for exports, which takes longer than running it.
import { createRequire } from 'node:module'

const library = createRequire(import.meta.url)('./library.cjs')

export const { startCluster } = library
