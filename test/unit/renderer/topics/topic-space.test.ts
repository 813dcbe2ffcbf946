import { expect, it } from 'vitest'
import { summarizeTopicSpace } from '../../../../src-renderer/features/topics/list/topic-space.tsx'

it.each([
  [[300, 700, 0], 't1 uses 70% of the space. Total: 1 kB without replicas.', ['t1', 't0']],
  [[300, 100, null], 't0 uses 75% of the space. 2 known sizes: 400 B without replicas.', ['t0', 't1']],
  [[300], 't0 uses 300 B. Replicas are not counted.', ['t0']],
  [[0, 0], 'Nothing is stored yet. ', []],
  [[0, null], 'The sizes are not known. ', []],
])('summarizes which topics use the space: %j', (sizes, sentence, names) => {
  const { main, rest, parts } = summarizeTopicSpace(sizes.map((sizeBytes, at) => ({ name: `t${at}`, sizeBytes })))
  expect([`${main} ${rest}`, parts.map(it => it.name)]).toEqual([sentence, names])
})
