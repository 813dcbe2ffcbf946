// The code of a test cluster, which has a build of its own so that it can start from V8's code cache. See `electron.config.ts`.
export { serveTestCluster } from '../cli/own/serve-test-cluster.ts'
export { serveLibraryCluster } from '../library/test-cluster/library-cluster.ts'
