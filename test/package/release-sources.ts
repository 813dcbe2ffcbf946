// What a freeze reads from the sources of a release. It is computed on import, because the loader ends before a function could be called.
import { basename } from 'node:path'
import { isRunnable, needsSampleShop, pagesWithExamples, readCodeBlocks } from '../helpers/project/shell-examples.ts'
import { listCommands, listFaultErrors, listFindingIds, listToolInputs } from '../helpers/releases/current-names.ts'
import type { ShellPage } from '../helpers/releases/documented.ts'

export const commands = await listCommands()
export const findingIds = listFindingIds()
export const faultErrors = listFaultErrors()
export const toolInputs = listToolInputs()

export const shellPages: readonly ShellPage[] = pagesWithExamples
  .map(page => ({
    page,
    withShop: needsSampleShop(page),
    examples: readCodeBlocks(page)
      .filter(isRunnable)
      .map(({ line, code }) => ({ name: `${basename(page, '.md').toLowerCase()}-${line}`, code })),
  }))
  .filter(({ examples }) => examples.length > 0)
