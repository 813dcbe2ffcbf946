import { expect, it } from 'vitest'
import { sourceFiles } from '../helpers/project/source-files.ts'

/** The code that the simulation runs in virtual time. */
const servicesWithPorts = ['src-main/sampling', 'src-main/diagnosis', 'src-main/monitoring', 'src-main/library/test-cluster']
/** These keep a real thread alive or end it. */
const threadOwners = ['src-main/library/test-cluster/connect-thread.ts', 'src-main/library/test-cluster/library-cluster.ts']

const realTime =
  /\bDate\.now\b|\bnew Date\(\)|\bperformance\.now\b|\bprocess\.(hrtime|uptime)\b|\bset(Timeout|Interval|Immediate)\b|node:timers|\bAbortSignal\.timeout\b|\b(nodeClock|nodeTimers|createYielder)\b|\/wait-for\.ts/
const replacedTime =
  /\b(useFakeTimers|setSystemTime)\b|\bspyOn\((Date|performance)\b|\b(spyOn|stubGlobal)\(.*['"](Date|performance|set(Timeout|Interval|Immediate))['"]|\b(Date\.now|performance\.now|global(This)?\.set(Timeout|Interval|Immediate)) = |\bObject\.assign\(globalThis, .*\bset(Timeout|Interval)\b/

function findLines(folders: readonly string[], pattern: RegExp, exceptions: readonly string[]): string[] {
  return sourceFiles(folders)
    .filter(({ path }) => !exceptions.includes(path))
    .flatMap(({ path, text }) => text.split('\n').flatMap((line, index) => (pattern.test(line) ? `${path}:${index + 1}` : [])))
}

it('sampling, monitoring and the waits of the library take their clock and timers from a port', () => {
  expect(findLines(servicesWithPorts, realTime, threadOwners)).toEqual([])
})

it("no test replaces Node's clocks or timers: pass in a ManualTime, or use the simulation", () => {
  expect(findLines(['test'], replacedTime, ['test/tidy/time.test.ts'])).toEqual([])
})
