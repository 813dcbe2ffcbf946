import { runBundle } from '../base/process/compiled-code.ts'
import type * as Code from './test-cluster-code.ts'

// `brokerbench serve`. Test suites start it again and again, so a test cluster loads nothing else, not even the parser of the options.
const mainFolder = import.meta.dirname
const args = process.argv.slice(2)
if (args.some(it => /^--?ephemeral$/.test(it)) && !args.some(it => /^--?open(=|$)/.test(it)))
  await (runBundle(mainFolder, 'test-cluster-code.cjs') as typeof Code).serveTestCluster(mainFolder, args)
else await (await import('../cli/own/serve.ts')).serve(mainFolder, args)
