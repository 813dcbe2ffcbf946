import { chmodSync, existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { openDataDirectory } from '../../../src-main/local-cluster/data/data-directory.ts'
import type { ClusterFile } from '../../../src-main/local-cluster/data/data-directory.ts'
import { recordingFolder } from '../../helpers/data/recorded-directories.ts'
import { unpackArchive } from '../../helpers/system/archives.ts'

let folder = ''
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'brokerbench-unit-'))
})
afterEach(() => rmSync(folder, { recursive: true, force: true }))

const free = () => ({ release: () => undefined })
const quiet = () => undefined

describe('the data directory', () => {
  it('is created with a cluster id that never changes', () => {
    const path = join(folder, 'a', 'b')
    const first = openDataDirectory(path, { brokers: undefined }, free, quiet)
    expect(first.file).toMatchObject({ brokers: 3, ports: [], isFormatted: false })
    expect(new Set(first.file.voterDirectoryIds).size).toBe(3)
    first.remember({ ports: [9092, 9093, 9094] })
    const second = openDataDirectory(path, { brokers: undefined }, free, quiet)
    expect(second.file).toEqual({ ...first.file, ports: [9092, 9093, 9094] })
  })

  it.skipIf(process.platform === 'win32')('is private when it is new, and keeps its mode when it exists', () => {
    chmodSync(folder, 0o755)
    const paths = [join(folder, 'new'), folder]
    for (const path of paths) openDataDirectory(path, { brokers: undefined }, free, quiet)
    expect(paths.map(path => statSync(path).mode & 0o777)).toEqual([0o700, 0o755])
  })

  it.each([0, 1.5, 1_000])('rejects %s brokers before it creates anything', brokers => {
    const path = join(folder, 'never-made')
    expect(() => openDataDirectory(path, { brokers }, free, quiet)).toThrow(`from 1 to 9, not ${brokers}`)
    expect(existsSync(path)).toBe(false)
  })

  it('cannot be opened while another process is using it', () => {
    expect(() => openDataDirectory(folder, { brokers: 3 }, () => undefined, quiet)).toThrow(
      `${folder} is in use by another Brokerbench: stop it, or choose another directory with --data`,
    )
  })

  it('remembers added brokers, and reads files from before brokers could be added', () => {
    const old = { version: 1, clusterId: 'A'.repeat(22), brokers: 3, ports: [9092, 9093, 9094] }
    writeFileSync(join(folder, 'cluster.json'), JSON.stringify(old))
    const first = openDataDirectory(folder, { brokers: undefined }, free, quiet)
    // Static voters need no formatting.
    expect(first.file).toEqual({
      ...old,
      // No broker has files, so a new cluster is created.
      version: 2,
      isUnsecured: true,
      added: [],
      controllerPorts: [],
      voterDirectoryIds: [],
      isFormatted: true,
      properties: {},
      isResetting: false,
    })
    first.remember({ added: [{ brokerId: 4, port: 9095 }] })
    expect(openDataDirectory(folder, { brokers: 4 }, free, quiet).file.added).toEqual([{ brokerId: 4, port: 9095 }])
    expect(() => openDataDirectory(folder, { brokers: 3 }, free, quiet)).toThrow(
      /holds a cluster of 4 brokers, so --brokers cannot be 3/,
    )
  })

  it('cannot be opened with fewer brokers than it has, and is unlocked again', () => {
    openDataDirectory(folder, { brokers: 3 }, free, quiet)
    let released = 0
    const lock = () => ({ release: () => void (released += 1) })
    expect(() => openDataDirectory(folder, { brokers: 2 }, lock, quiet)).toThrow(
      /holds a cluster of 3 brokers, so --brokers cannot be 2/,
    )
    expect(released).toBe(1)
  })

  it('cannot be opened if the path is a file', () => {
    const path = join(folder, 'file')
    writeFileSync(path, '')
    expect(() => openDataDirectory(join(path, 'sub'), { brokers: 3 }, free, quiet)).toThrow(/cannot write to .*not a directory/)
  })

  it('takes zero-filled files for missing ones', () => {
    for (const name of ['.lock', 'cluster.json', 'running.json']) writeFileSync(join(folder, name), Buffer.alloc(30))
    const problems: string[] = []
    openDataDirectory(folder, { brokers: 1 }, free, problem => problems.push(problem))
    expect(problems).toEqual([expect.stringContaining('cluster.json.bad (it contains zero bytes)')])
  })

  it('renames an invalid cluster.json and reports it', () => {
    writeFileSync(join(folder, 'cluster.json'), '{"version":1,')
    const problems: string[] = []
    expect(openDataDirectory(folder, { brokers: 1 }, free, problem => problems.push(problem)).file.brokers).toBe(1)
    expect(problems[0]).toContain('cluster.json.bad')
    expect(readFileSync(join(folder, 'cluster.json.bad'), 'utf8')).toBe('{"version":1,')
  })

  it('rejects a file from a newer version without changing it', () => {
    const path = join(folder, 'cluster.json')
    const newer = '{"version":3,"clusterId":"another form"}'
    writeFileSync(path, newer)
    expect(() => openDataDirectory(folder, { brokers: 1 }, free, quiet)).toThrow(/cluster\.json was written by a newer version/)
    expect(readFileSync(path, 'utf8')).toBe(newer)
    expect(readdirSync(folder)).toEqual(['cluster.json'])
  })

  it.each(['damaged', 'missing'])('rebuilds a %s cluster.json from the files of the brokers', how => {
    unpackArchive(join(recordingFolder, 'release-0.1.0.tar.gz'), folder)
    const path = join(folder, 'three')
    const file = join(path, 'cluster.json')
    const { clusterId, brokers, voterDirectoryIds } = JSON.parse(readFileSync(file, 'utf8')) as ClusterFile
    if (how === 'missing') rmSync(file)
    else writeFileSync(file, '{"version":1,')
    const problems: string[] = []
    const rebuilt = openDataDirectory(path, { brokers: undefined }, free, problem => problems.push(problem)).file
    expect(rebuilt).toMatchObject({ clusterId, brokers, voterDirectoryIds, isFormatted: true, added: [] })
    expect(problems.at(-1)).toContain('rebuilt from the brokers’ files')
  })
})
