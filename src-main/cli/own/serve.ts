import { join } from 'node:path'
import type { ServeOptions } from '../../startup/serve-options.ts'
import { brokersInThreads, brokerThreadEntry } from '../../local-cluster/brokers/broker-thread.ts'
import { defaultBrokers } from '../../local-cluster/cluster-shape.ts'
import { UsageFailure } from '../shell/failure.ts'
import { parseServeOptions } from './program-options.ts'
import type { ServedWorkbenchOptions } from './serve-workbench.ts'

/**
 * The `serve` command: starts the local cluster and a web server with the UI. With `--open`, the UI shows another cluster instead.
 * `mainFolder` is the folder with the app's compiled code.
 */
export const serve = (mainFolder: string, args: readonly string[]): Promise<void> =>
  serveWithOptions(mainFolder, () => parseServeOptions(args))

export async function serveWithOptions(
  mainFolder: string,
  parseOptions: () => ServeOptions & Pick<ServedWorkbenchOptions, 'isStrict' | 'onReady'>,
): Promise<void> {
  const threads = brokersInThreads(join(mainFolder, brokerThreadEntry))
  try {
    const { brokers, open, file } = parseOptions()
    // Start the broker threads early, so that they load their code while this thread runs the imports below.
    if (open === undefined) threads.prepare(brokers ?? (file === undefined ? defaultBrokers : 1))
  } catch {
    // `serveWorkbench` parses the options again through the callback below, and reports the error then.
  }
  const { serveWorkbench } = await import('./serve-workbench.ts')
  const { parseOpenTarget } = await import('../../connections/open-target.ts')
  await serveWorkbench(
    mainFolder,
    () => {
      const options = parseOptions()
      if (options.open !== undefined && !options.ui)
        throw new UsageFailure('--open cannot be combined with --no-ui: there would be nothing to show')
      return { ...options, open: options.open === undefined ? undefined : parseOpenTarget(options.open) }
    },
    threads,
  )
}
