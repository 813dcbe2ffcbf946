// Status 0 means that everything selected was done. The gaps of all results end up here, so no command can forget one.
import { type Coverage, findFailingGaps, type Gap, listGaps, listRoutineGaps } from '../contract/coverage.ts'
import { withoutControls } from '../shared/text/shell-text.ts'
import type { Command } from './shell/command.ts'
import type { CommandIo } from './shell/io.ts'

/** Bounds the memory of a command that runs for days. Beyond it, a cause may be printed twice. */
const rememberedLinesMax = 1_000

export function trackCoverage(processIo: CommandIo) {
  const gapsByMessage = new Map<string, Gap>()
  const routineNotes = new Set<string>()
  const printedLines: string[] = []
  const printError: CommandIo['printError'] = line => {
    if (printedLines.length < rememberedLinesMax) printedLines.push(withoutControls(line))
    processIo.printError(line)
  }
  return {
    // Spreading `processIo` would run its `signal` getter, which installs signal handlers.
    io: Object.create(processIo, { printError: { value: printError } }) as CommandIo,
    reportCoverage(this: void, coverage: Coverage): void {
      for (const gap of findFailingGaps(coverage)) gapsByMessage.set(gap.message, gap)
      for (const note of listRoutineGaps(coverage)) routineNotes.add(withoutControls(note))
    },
    /** Prints the causes that the command has not, and replaces a status of 0 with `errorStatus` if there is any. */
    conclude(status: number, { errorStatus = 1, gapAdvice }: Command, { isJson }: { readonly isJson: boolean }): number {
      const isUnprinted = (cause: string) => !printedLines.some(line => line.includes(cause))
      for (const note of [...routineNotes].filter(isUnprinted)) processIo.printError(`Note: ${note}`)
      if (gapsByMessage.size === 0) return status
      const coverage = { gaps: [...gapsByMessage.values()] }
      const causes = listGaps(coverage).map(withoutControls)
      const unprinted = causes.filter(isUnprinted)
      for (const cause of unprinted) processIo.printError(`Incomplete: ${cause}`)
      if (unprinted.length === 0 && status === 0) processIo.printError('The result is incomplete.')
      for (const advice of new Set(coverage.gaps.flatMap(gap => gap.advice ?? gapAdvice?.[gap.reason] ?? [])))
        processIo.printError(advice)
      // Standard output may be a list, which has no room for this.
      if (isJson && !printedLines.some(line => line.startsWith('{"coverage"'))) processIo.printError(JSON.stringify({ coverage }))
      return status === 0 ? errorStatus : status
    },
  }
}
