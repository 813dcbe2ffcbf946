import { openManual } from '../base/process/open-manual.ts'
import { formatAppHelp } from './help.ts'

/**
 * Handles `brokerbench help` and `brokerbench help manual [TOPIC]`, and returns their output. `words` are the arguments after `help`.
 * In a terminal, both also open the manual in a browser. A script only gets the overview or the manual's URL.
 */
export async function openRequestedManual(
  program: 'package' | 'desktop',
  mainFolder: string,
  words: readonly string[],
  isTerminal: boolean,
): Promise<string> {
  const [manualWord, topic] = words
  const opensBrowser = isTerminal
  const isManualRequested = manualWord !== undefined
  if (isManualRequested) {
    const pageUrl = await openManual(mainFolder, topic, opensBrowser)
    return `${pageUrl}\n`
  }
  const overview = formatAppHelp(program)
  if (!opensBrowser) return overview
  const indexUrl = await openManual(mainFolder, undefined, opensBrowser)
  return `${overview}\nThe manual: ${indexUrl}\n`
}
