import childProcess from 'node:child_process'
import fs from 'node:fs'
import os from 'node:os'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { measureSpace } from '../../../../broker-core/kafka/env/disk.ts'
import { nodeDisk } from '../../../../broker-core/kafka/env/node/disk/disk.ts'
import { realVolume, requireSpace } from '../../../../src-main/local-cluster/snapshots/linked-copy.ts'

const path = os.tmpdir()
const mebibyte = 1_048_576
const realSpace = { totalBytes: 4_096_000, freeBytes: 40_960 }
let volumeCount = 0

/** Fakes a new volume of 1,000 blocks, of which 10 are free. Without `statOutput`, the program `stat` is missing. */
function fakeVolume(sizes: { bsize: number; frsize?: number }, statOutput?: string, platform: NodeJS.Platform = 'linux') {
  onTestFinished(() => void vi.restoreAllMocks())
  volumeCount += 1
  vi.spyOn(os, 'platform').mockReturnValue(platform)
  vi.spyOn(fs, 'statfsSync').mockReturnValue({ type: volumeCount, blocks: 1_000, bavail: 10, ...sizes } as never)
  const result = { status: statOutput === undefined ? null : 0, stdout: statOutput }
  return vi.spyOn(childProcess, 'spawnSync').mockReturnValue(result as never)
}

describe('the space of a volume', () => {
  it.each([
    ["a Docker bind mount on a Mac, with Node's frsize", { bsize: mebibyte, frsize: 4_096 }, 'linux'],
    ['an ordinary disk, without frsize', { bsize: 4_096 }, 'linux'],
  ] as const)('needs no other program for %s', (_name, sizes, platform) => {
    const stat = fakeVolume(sizes, undefined, platform)
    expect(nodeDisk.space(path)).toEqual(realSpace)
    expect(stat).not.toHaveBeenCalled()
  })

  it('runs stat once if Node lacks frsize', () => {
    const stat = fakeVolume({ bsize: mebibyte }, '4096\n')
    expect([nodeDisk.space(path), nodeDisk.space(path)]).toEqual([realSpace, realSpace])
    expect(stat).toHaveBeenCalledOnce()
  })

  it('trusts large blocks on other systems', () => {
    fakeVolume({ bsize: mebibyte }, undefined, 'win32')
    expect(nodeDisk.space(path).freeBytes).toBe(10 * mebibyte)
  })

  it('is unknown without frsize and stat, which does not prevent a snapshot', () => {
    const stat = fakeVolume({ bsize: mebibyte })
    expect(measureSpace(nodeDisk, path)).toBeUndefined()
    expect(() => requireSpace(path, mebibyte, realVolume)).not.toThrow()
    expect(stat).toHaveBeenCalledOnce()
  })
})
