import { join } from 'node:path'
import { onTestFinished } from 'vitest'
import type { Cluster, ClusterOptions, startCluster } from '../../../src-main/library/test-cluster/index.ts'
import { projectFolder } from '../app/serve-process.ts'

/** A cluster of the built `startCluster`, which ends with the test. */
export async function startLibraryCluster(options: ClusterOptions): Promise<Cluster> {
  const library = (await import(join(projectFolder, 'out', 'main', 'library.js'))) as { startCluster: typeof startCluster }
  const cluster = await library.startCluster(options)
  onTestFinished(() => cluster.stop())
  return cluster
}
