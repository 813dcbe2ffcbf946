import { linkSync, mkdirSync, mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { copyFiles, type Volume } from '../../../src-main/local-cluster/snapshots/linked-copy.ts'

const mebibyte = 1_048_576
const segment = { path: 'segment.log', storedPath: 'segment.log', bytes: 2 * mebibyte, isLinkable: true }

/** Returns a copy of one segment from another disk: links work within the destination, but not from the source. */
function prepareCopyBetweenDisks(freeBytes: number) {
  const folder = mkdtempSync(join(tmpdir(), 'brokerbench-linked-copy-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const source = join(folder, 'source')
  const destination = join(folder, 'destination')
  mkdirSync(source)
  writeFileSync(join(source, segment.path), Buffer.alloc(segment.bytes))
  const volume: Volume = {
    link(from, to) {
      if (from.startsWith(source)) throw new Error('EXDEV')
      linkSync(from, to)
    },
    freeBytes: () => freeBytes,
  }
  return { destination, copy: () => copyFiles([segment], source, destination, volume) }
}

it('a segment that cannot be linked is copied', () => {
  const { destination, copy } = prepareCopyBetweenDisks(11 * mebibyte)
  copy()
  expect(statSync(join(destination, segment.path)).size).toBe(segment.bytes)
})

it('a segment that cannot be linked is not copied if that would fill the disk', () => {
  const { destination, copy } = prepareCopyBetweenDisks(9 * mebibyte)
  expect(copy).toThrow('the disk has')
  expect(readdirSync(destination)).toEqual([])
})
