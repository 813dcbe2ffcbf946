import { expect, it } from 'vitest'
import { namedImportsOf, sourceFiles } from '../helpers/project/source-files.ts'

type Graph = ReadonlyMap<string, readonly string[]>

/** The first import cycle that can be reached from `from`, as its files in order. `done` collects files that lead to no cycle. */
function cycleFrom(graph: Graph, from: string, way: readonly string[], done: Set<string>): readonly string[] | undefined {
  if (done.has(from)) return undefined
  const before = way.indexOf(from)
  if (before >= 0) return [...way.slice(before), from]
  for (const target of graph.get(from) ?? []) {
    const cycle = cycleFrom(graph, target, [...way, from], done)
    if (cycle !== undefined) return cycle
  }
  done.add(from)
  return undefined
}

it('no files import values of each other in a circle', () => {
  const files = sourceFiles(['broker-core', 'src-main', 'src-renderer', 'test'])
  const valuesOf = (file: (typeof files)[number]) => namedImportsOf(file).flatMap(it => (it.hasValues ? [it.target] : []))
  const graph: Graph = new Map(files.map(file => [file.path, valuesOf(file)]))
  const done = new Set<string>()
  const firstCycle = files.map(file => cycleFrom(graph, file.path, [], done)).find(cycle => cycle !== undefined)
  expect(firstCycle?.join(' -> ')).toBeUndefined()
})
