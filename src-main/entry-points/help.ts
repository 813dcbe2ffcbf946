// The entry point of `brokerbench --help` and `brokerbench help [COMMAND | manual [TOPIC]]`. It prints a help text or opens the manual.
// The argument 'package' selects the texts for the npm package, rather than those for the desktop app.
import { formatRequestedHelp } from '../cli/help.ts'
import { openRequestedManual } from '../cli/manual-help.ts'
import { UsageFailure } from '../cli/shell/failure.ts'
import { FailureError } from '../contract/failure.ts'

const [command, ...args] = process.argv.slice(2)
const words = args.filter(word => !word.startsWith('-'))
const [name] = words
const opensManual = command === 'help' && (name === undefined || name === 'manual')
try {
  const { columns, isTTY } = process.stdout
  process.stdout.write(
    opensManual
      ? await openRequestedManual('package', import.meta.dirname, words, isTTY)
      : await formatRequestedHelp('package', name, columns),
  )
} catch (error) {
  if (!(error instanceof UsageFailure || error instanceof FailureError)) throw error
  process.stderr.write(`brokerbench: ${error.message}\n`)
  process.exitCode = 1
}
