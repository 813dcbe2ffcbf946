import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { afterAll, describe, expect, it } from 'vitest'
import { openDirectoryFiles } from '../../../src-main/log-files/opened-directory.ts'
import { findLogRoots } from '../../../src-main/log-files/log-roots.ts'

const folder = mkdtempSync(join(tmpdir(), 'brokerbench-test-'))
afterAll(() => rmSync(folder, { recursive: true, force: true }))

const segment = `${'0'.repeat(20)}.log`

/** Creates these files in a folder of their own, and returns the path of that folder. */
function folderWith(name: string, files: readonly string[], content = ''): string {
  const root = join(folder, name)
  mkdirSync(root, { recursive: true })
  for (const file of files) {
    mkdirSync(dirname(join(root, file)), { recursive: true })
    writeFileSync(join(root, file), content)
  }
  return root
}

const topicsIn = (path: string) =>
  openDirectoryFiles(path)
    .topics()
    .map(it => `${it.name} ${it.partitions.map(one => one.partition).join()}`)

describe('the opened folder', () => {
  it('can be a folder above the log directories of several brokers and disks', () => {
    const names = ['node-1/data/a-0', 'node-1/data 2/a-1', 'node-2/data/a-2']
    const root = folderWith('brokers', [...names.map(name => `${name}/${segment}`), 'node-1/logs/server.log'])
    expect(topicsIn(root)).toEqual(['a 0,1,2'])
    expect(findLogRoots(root).map(({ path }) => path)).toEqual(names.map(name => dirname(join(root, name))))
  })

  it('can be the folder of a single partition, even a deleted one', () => {
    const deleted = `Straße-7.${'0a'.repeat(16)}-delete`
    const root = folderWith('single', [`orders-2/${segment}`, `other-0/${segment}`, `${deleted}/${segment}`])
    expect(topicsIn(join(root, 'orders-2'))).toEqual(['orders 2'])
    expect(topicsIn(join(root, deleted))).toEqual(['Straße 7'])
    expect(topicsIn(root)).toEqual(['orders 2', 'other 0'])
  })

  it('can have partitions that are links to another disk', () => {
    const elsewhere = folderWith('disk', [`x/${segment}`])
    const root = folderWith('linked', ['meta.properties'])
    symlinkSync(join(elsewhere, 'x'), join(root, 'orders-3'), 'junction')
    symlinkSync(join(root, 'nowhere'), join(root, 'orders-4'), 'junction')
    symlinkSync(root, join(root, 'orders-5'), 'junction')
    expect(topicsIn(root)).toEqual(['orders 3'])
  })

  it('is otherwise rejected with a hint', () => {
    const empty = folderWith('empty', ['meta.properties'], 'node.id=4\ncluster.id=x\nversion=1\n')
    expect(() => openDirectoryFiles(empty)).toThrow(/empty is the log directory of broker 4, but contains no partitions$/)
    const files = folderWith('files', ['broker.tar.gz', `copy/${segment}`])
    expect(() => openDirectoryFiles(join(files, 'broker.tar.gz'))).toThrow(/unpack it, and open the folder$/)
    expect(() => openDirectoryFiles(join(files, 'copy', segment))).toThrow(/open the folder that contains it$/)
    expect(() => openDirectoryFiles(join(files, 'copy'))).toThrow(/rename it to TOPIC-PARTITION, such as orders-0$/)
    expect(() => openDirectoryFiles(join(files, 'absent'))).toThrow(/absent does not exist$/)
  })
})
