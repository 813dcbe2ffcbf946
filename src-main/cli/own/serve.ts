import { join } from 'node:path'
import { brokersInThreads, brokerThreadEntry } from '../../local-cluster/brokers/broker-thread.ts'
import { defaultBrokers } from '../../local-cluster/cluster-shape.ts'
import { UsageFailure } from '../shell/failure.ts'
import { parseServeOptions } from './program-options.ts'

/** Serves the cluster and its browser workbench or, with `--open`, the workbench on another cluster. */
export async function serve(mainFolder: string, args: readonly string[]): Promise<void> {
  const threads = brokersInThreads(join(mainFolder, brokerThreadEntry))
  try {
    const { brokers, open } = parseServeOptions(args)
    // Load the brokers' code on other cores while this thread loads the rest.
    if (open === undefined) threads.prepare(brokers ?? defaultBrokers)
  } catch {
    // The same error is reported below.
  }
  const { serveWorkbench } = await import('./serve-workbench.ts')
  const { parseOpenTarget } = await import('../../connections/open-target.ts')
  await serveWorkbench(
    mainFolder,
    () => {
      const options = parseServeOptions(args)
      if (options.open !== undefined && !options.ui)
        throw new UsageFailure('--open cannot be combined with --no-ui: there would be nothing to show')
      return { ...options, open: options.open === undefined ? undefined : parseOpenTarget(options.open) }
    },
    threads,
  )
}
