import { openManual } from '../base/process/open-manual.ts'
import { formatAppHelp } from './help.ts'

/**
 * Handles `brokerbench help` and `brokerbench help manual [TOPIC]`, and returns their output. Only a terminal gets a browser: a script gets
 * the overview, or the URL.
 */
export async function openRequestedManual(
  program: 'package' | 'desktop',
  mainFolder: string,
  [subcommand, topic]: readonly string[],
  isTerminal: boolean,
): Promise<string> {
  if (subcommand !== undefined) return `${await openManual(mainFolder, topic, isTerminal)}\n`
  const overview = formatAppHelp(program)
  if (!isTerminal) return overview
  const indexUrl = await openManual(mainFolder, undefined, isTerminal)
  return `${overview}\nThe manual: ${indexUrl}\n`
}
