import { join } from 'node:path'
import type { ServeOptions } from '../app/serve-options.ts'
import { messageOf, printError } from '../base/process-end.ts'
import { InternalConnections } from '../local-cluster/security/internal-connections.ts'
import { brokersInThreads, brokerThreadEntry } from '../local-cluster/broker-thread.ts'
import { defaultBrokers } from '../local-cluster/cluster-shape.ts'
import { UsageFailure } from '../cli/shell/failure.ts'
import { parseServeOptions } from '../cli/own/program-options.ts'

/** `brokerbench serve`: the cluster and its browser workbench or, with `--open`, the workbench on another cluster. */
const mainFolder = import.meta.dirname
const options = await parseOptions()
const isTestCluster = options.isEphemeral && options.open === undefined
const internal = isTestCluster ? new InternalConnections() : undefined
const threads = brokersInThreads(join(mainFolder, brokerThreadEntry), internal)
// Load the brokers' code on other cores while this thread loads the rest.
if (options.open === undefined) threads.prepare(options.brokers ?? defaultBrokers)
if (internal !== undefined) {
  const { serveTestCluster } = await import('../cli/own/serve-test-cluster.ts')
  await serveTestCluster({ ...options, hasRegistry: options.hasRegistry || undefined }, { mainFolder, threads, internal })
} else {
  const { serveWorkbench } = await import('../cli/own/serve-workbench.ts')
  const { parseOpenTarget } = await import('../connections/open-target.ts')
  const parse = () => ({ ...options, open: options.open === undefined ? undefined : parseOpenTarget(options.open) })
  await serveWorkbench(mainFolder, parse, threads)
}

async function parseOptions(): Promise<ServeOptions> {
  try {
    const parsed = parseServeOptions(process.argv.slice(2))
    if (parsed.open !== undefined && !parsed.ui)
      throw new UsageFailure('--open cannot be combined with --no-ui: there would be nothing to show')
    return parsed
  } catch (error) {
    printError(messageOf(error))
    // In Electron, `process.exit` may return before the process ends.
    return await new Promise<never>(() => process.exit(2))
  }
}
