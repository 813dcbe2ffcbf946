import { expect, it } from 'vitest'
import { createHeapTrimmer } from '../../../src-main/base/process/heap-trimmer.ts'

/** Returns the sizes at which the trimmer collected. `sizes` are those at each check, and a collection leaves `liveBytes`. */
async function findCollections(sizes: readonly number[], liveBytes: number): Promise<number[]> {
  const collections: number[] = []
  let bytes = 100
  const collect = async () => {
    collections.push(bytes)
    bytes = liveBytes
  }
  const check = createHeapTrimmer(() => bytes, collect)
  for (const size of sizes) {
    bytes = size
    await check()
  }
  return collections
}

it.each([
  ['never collects a steady heap', [100, 105, 109, 109], 100, []],
  ['collects whenever garbage has added a tenth', [105, 111, 105, 112], 100, [111, 112]],
  ['accepts growth that is not garbage', [200, 200, 215, 221], 200, [200, 221]],
  ['leaves a large heap to V8', [200_000_000], 100, []],
  ['measures from the lowest size, because memory is released after a collection', [50, 56], 50, [56]],
])('%s', async (_name, sizes, liveBytes, expected) => {
  expect(await findCollections(sizes, liveBytes)).toEqual(expected)
})
