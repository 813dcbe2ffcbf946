// The entry point of `brokerbench open TARGET`, which serves the UI in the browser. The target is one of these:
// - HOST:PORT of an existing cluster
// - a broker's log directory, which is shown read-only
// - a bundle, which is a file of exported records. They are imported into a local cluster.
import { isBundle } from '../transfer/slices/bundle/is-bundle.ts'
import { ownCommands } from '../setup/flags.mjs'
import { serveWorkbench } from '../cli/own/serve-workbench.ts'
import { parseOpenTarget } from '../connections/open-target.ts'
import { UsageFailure } from '../cli/shell/failure.ts'
import { parseServeOptions } from '../cli/own/program-options.ts'

await serveWorkbench(import.meta.dirname, () => {
  const [target, ...rest] = process.argv.slice(2)
  if (target === undefined || target.startsWith('--'))
    throw new UsageFailure('open needs a log directory or HOST:PORT, or a bundle')
  const options = parseServeOptions(rest, ownCommands.open)
  const open = parseOpenTarget(target)
  // Every path is parsed as the kind `directory`, including that of a bundle.
  if (open.kind !== 'directory' || !isBundle(open.path)) return { ...options, ui: true, open }
  // Without a data directory, a bundle goes into a temporary cluster, which has one broker by default.
  const brokers = options.brokers ?? (options.dataDirectory === undefined ? 1 : undefined)
  return { ...options, brokers, hasRegistry: true, open: undefined, bundle: open.path }
})
