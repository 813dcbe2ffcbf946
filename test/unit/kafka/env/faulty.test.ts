import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, describe, expect, it } from 'vitest'
import type { DiskErrorKind } from '../../../../broker-core/kafka/env/disk.ts'
import { faultyDisk, type DiskOperation } from '../../../helpers/fakes/faulty-disk.ts'
import { nodeDisk } from '../../../../broker-core/kafka/env/node/disk/disk.ts'

const folders: string[] = []
afterEach(() => {
  for (const folder of folders.splice(0)) rmSync(folder, { recursive: true, force: true })
})

describe('faulty disk', () => {
  it('refuses the selected calls, tears writes, and passes the rest on', () => {
    const folder = mkdtempSync(join(tmpdir(), 'faulty-'))
    folders.push(folder)
    let refused: DiskOperation | undefined
    const refuse = (operation: DiskOperation): DiskErrorKind | undefined => (operation === refused ? 'no-space' : undefined)
    const disk = faultyDisk(nodeDisk, { refuse, tornBytes: (_path, sizeBytes) => sizeBytes - 1 })
    const path = `${folder}/f`
    const file = disk.open(path, 'create')
    file.writeAt([Uint8Array.of(1, 2)], 0)
    refused = 'write'
    expect(() => file.writeAt([Uint8Array.of(3, 4), Uint8Array.of(5, 6)], 2)).toThrow(
      expect.objectContaining({ kind: 'no-space' }),
    )
    expect(file.size()).toBe(5)
    refused = 'sync'
    expect(() => file.sync()).toThrow(expect.objectContaining({ name: 'DiskError' }))
    refused = 'rename'
    expect(() => disk.rename(path, `${path}2`)).toThrow(expect.objectContaining({ kind: 'no-space' }))
    refused = undefined
    file.sync()
    file.close()
    disk.rename(path, `${path}2`)
    expect(disk.list(folder)).toEqual(['f2'])
  })
})
