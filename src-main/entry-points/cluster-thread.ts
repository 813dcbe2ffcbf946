import { runBundle } from '../base/process/compiled-code.ts'
import type * as Code from './test-cluster-code.ts'

// The thread that runs the cluster of `startCluster`, so that the calling program keeps its event loop to itself.
const code = runBundle(import.meta.dirname, 'test-cluster-code.cjs') as typeof Code
code.serveLibraryCluster(import.meta.dirname)
