// The entry point of `brokerbench open TARGET`, which serves the UI in the browser. The target is one of these:
// - HOST:PORT of an existing cluster
// - a broker's log directory, which is shown read-only
// - a bundle, which is a file of exported records. They are imported into a local cluster.
// - a project's file or folder, which is started as by `up`
import { findOpenedProject } from '../startup/opened-project.ts'
import { isBundle } from '../transfer/slices/bundle/is-bundle.ts'
import { ownCommands } from '../setup/flags.mjs'
import { type ServedWorkbenchOptions, serveWorkbench } from '../cli/own/serve-workbench.ts'
import { parseOpenTarget } from '../connections/open-target.ts'
import { UsageFailure } from '../cli/shell/failure.ts'
import { parseServeOptions } from '../cli/own/program-options.ts'

const [target, ...rest] = process.argv.slice(2)
const projectFile = target === undefined ? undefined : findOpenedProject(target)
if (projectFile === undefined || rest.includes('--ephemeral')) await serveWorkbench(import.meta.dirname, parseOptions)
else {
  const { runProjectCommand } = await import('../cli/own/project/project-process.ts')
  const { up } = await import('../cli/own/project/up.ts')
  await runProjectCommand(() => {
    // Rejects the flags that only `up` has.
    parseServeOptions(rest, ownCommands.open)
    return up(import.meta.dirname, ['--file', projectFile, ...rest])
  })
}

function parseOptions(): ServedWorkbenchOptions {
  if (target === undefined || target.startsWith('--'))
    throw new UsageFailure('open needs a log directory or HOST:PORT, or a bundle')
  const options = parseServeOptions(rest, ownCommands.open)
  if (projectFile !== undefined) return { ...options, file: projectFile, hasRegistry: true, open: undefined }
  const open = parseOpenTarget(target)
  // Every path is parsed as the kind `directory`, including that of a bundle.
  if (open.kind !== 'directory' || !isBundle(open.path)) return { ...options, ui: true, open }
  // Without a data directory, a bundle goes into a temporary cluster, which has one broker by default.
  const brokers = options.brokers ?? (options.dataDirectory === undefined ? 1 : undefined)
  return { ...options, brokers, hasRegistry: true, open: undefined, bundle: open.path }
}
