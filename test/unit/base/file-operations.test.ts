import { closeSync, existsSync, mkdirSync, openSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { openAppLog } from '../../../src-main/base/process/app-log.ts'
import {
  discardPath,
  removePath,
  renamePath,
  replaceFile,
  replaceFileSync,
} from '../../../src-main/base/files/file-operations.ts'
import { findCaseConflict } from '../../../src-main/base/files/letter-case.ts'
import { openAuditLog } from '../../../src-main/connections/audit-log.ts'
import { auditMax } from '../../../src-main/contract/limits.ts'
import { openSettings } from '../../../src-main/settings/settings.ts'
import { withPartialFileCleanup } from '../../../src-main/transfer/export/export.ts'
import { openBundle } from '../../../src-main/transfer/slices/bundle/open-bundle.ts'
import { openUiFiles } from '../../../src-main/transfer/ui-files.ts'
import { reallyIgnoresCase, RuledFolder, ruleSets } from '../../helpers/fakes/ruled-folder.ts'
import { batchAt, topicOf, writeBundle } from '../../helpers/data/slices.ts'
import { ManualTime } from '../../helpers/waiting/manual-time.ts'

const read = (path: string) => readFileSync(path, 'utf8')

function folderWith(name: string, content: string, folder = new RuledFolder()) {
  const path = join(folder.path, name)
  mkdirSync(join(path, '..'), { recursive: true })
  writeFileSync(path, content)
  return { folder, path }
}

describe('file operations', () => {
  it('wait without blocking until this process has closed a file', async () => {
    const { folder, path } = folderWith('old/file', 'content', new RuledFolder(ruleSets.Windows))
    const file = openSync(path, 'r')
    let attempts = 0
    folder.beforeRename = () => void (++attempts === 1 && setImmediate(closeSync, file))
    await renamePath(join(folder.path, 'old'), join(folder.path, 'new'))
    expect([attempts, read(join(folder.path, 'new', 'file'))]).toEqual([2, 'content'])
  })

  it.each([replaceFile, replaceFileSync])('leave a file as it is while it is locked or the disk is full (%#)', async replace => {
    const { folder, path } = folderWith('file', 'old')
    const write = async () => await replace(path, 'new')
    const unlock = folder.lock(path)
    await expect(write()).rejects.toThrow(`${path} is in use or protected (EPERM): close the program`)
    unlock()
    folder.isFull = true
    await expect(write()).rejects.toThrow('ENOSPC')
    expect([readdirSync(folder.path), read(path)]).toEqual([['file'], 'old'])
    folder.isFull = false
    await write()
    expect(read(path)).toBe('new')
  })

  it('name the file that prevents the removal of a folder', async () => {
    const { folder, path } = folderWith('folder/file', '')
    folder.lock(path)
    await expect(removePath(join(folder.path, 'folder'), { recursive: true })).rejects.toThrow(`${path} is in use`)
    await discardPath(join(folder.path, 'folder'), { recursive: true })
    expect(existsSync(path)).toBe(true)
  })

  it('do not retry other errors', async () => {
    const folder = new RuledFolder()
    folder.beforeRename = vi.fn<() => void>()
    await expect(renamePath(join(folder.path, 'missing'), join(folder.path, 'new'))).rejects.toThrow('ENOENT')
    expect(folder.beforeRename).toHaveBeenCalledOnce()
  })
})

describe('names that differ only in case', () => {
  it('conflict where the file system ignores case, also in a folder that does not exist yet', () => {
    const { path } = folderWith('file', '', new RuledFolder(ruleSets.macOS)).folder
    expect(findCaseConflict(join(path, 'new'), ['a', 'orders', 'b', 'Orders'])).toEqual(['orders', 'Orders'])
    expect(findCaseConflict(path, ['ÄB'], ['äb'])).toEqual(['äb', 'ÄB'])
    expect(findCaseConflict(path, ['a', 'a'], ['b', 'B'])).toBeUndefined()
  })

  it('do not conflict elsewhere', ({ skip }) => {
    const { path } = folderWith('file', '').folder
    skip(reallyIgnoresCase(path), 'needs a case-sensitive file system')
    expect(findCaseConflict(path, ['orders', 'Orders'])).toBeUndefined()
  })

  it('are not exported to at the same time', async () => {
    const { path } = folderWith('file', '', new RuledFolder(ruleSets.macOS)).folder
    const exportTo = (name: string) => withPartialFileCleanup(join(path, name), () => Readable.from([1]))
    const first = exportTo('orders.csv')
    await first.next()
    await expect(exportTo('Orders.csv').next()).rejects.toThrow(`another export is writing to ${join(path, 'orders.csv')}`)
    await first.return()
  })

  it('get different folders in a bundle', async () => {
    const path = join(new RuledFolder().path, 'test.bundle')
    const names = ['orders', 'Orders']
    const topics = names.map(name => topicOf(name, [[0, 1]]))
    await writeBundle(
      path,
      { topics },
      names.map(name => [name, 0, [batchAt(0, [name])]]),
    )
    const entries = new Set(readFileSync(path, 'latin1').match(/orders[^\s/"]*-0\//gi))
    expect([...entries]).toEqual(['orders-0/', 'Orders~2-0/'])
    const bundle = await openBundle(path)
    onTestFinished(() => bundle.close())
    const { value } = await bundle.batchesOf('Orders', 0)[Symbol.asyncIterator]().next()
    expect(Buffer.from(value as Uint8Array).includes('Orders')).toBe(true)
  })
})

describe('settings', () => {
  const stored = (path: string) => openSettings(path, () => undefined).preferences()

  it.each(Object.entries(ruleSets))('are saved on %s', (_name, rules) => {
    const path = join(new RuledFolder(rules).path, 'settings.json')
    const problems: string[] = []
    const settings = openSettings(path, problem => problems.push(problem))
    settings.change({ theme: 'dark' })
    settings.change({ density: 'comfortable' })
    expect([stored(path), problems]).toMatchObject([{ theme: 'dark', density: 'comfortable' }, []])
  })

  it('keep a change that met a locked file, and what another instance has saved since', () => {
    const folder = new RuledFolder()
    const path = join(folder.path, 'settings.json')
    const problems: string[] = []
    const settings = openSettings(path, problem => problems.push(problem))
    settings.change({ theme: 'light' })
    const unlock = folder.lock(path)
    settings.change({ theme: 'dark' })
    expect(problems).toEqual([expect.stringContaining(`settings could not be saved: ${path} is in use`)])
    unlock()
    openSettings(path, () => undefined).change({ timeZone: 'UTC' })
    settings.change({ density: 'comfortable' })
    expect(stored(path)).toMatchObject({ theme: 'dark', timeZone: 'UTC', density: 'comfortable' })
  })

  it('are saved without another change once the disk has space again', () => {
    const folder = new RuledFolder()
    const path = join(folder.path, 'settings.json')
    const time = new ManualTime()
    folder.isFull = true
    openSettings(path, () => undefined, undefined, time).change({ theme: 'dark' })
    time.advanceSync(10_000)
    folder.isFull = false
    time.advanceSync(10_000)
    expect([stored(path).theme, time.timerCount]).toEqual(['dark', 0])
  })
})

describe('a locked file', () => {
  it("postpones the rotation of the app's log, and no line is lost", () => {
    const { folder, path } = folderWith('app.log', 'x'.repeat(1_000_000))
    const log = openAppLog(path, () => 0)
    const unlock = folder.lock(path)
    log.add('first')
    unlock()
    log.add('second')
    expect([read(`${path}.1`).slice(-6), read(path).slice(-7)]).toEqual(['first\n', 'second\n'])
  })

  it('postpones trimming the audit log, and no entry is lost', () => {
    const { folder, path } = folderWith('audit.jsonl', '{}\n'.repeat(2 * auditMax))
    folder.lock(path)
    const entry = { atMs: 1, connection: 'a', connectionName: 'A', call: 'topics.delete', target: 'orders', tookMs: 1 }
    openAuditLog(folder.path, () => undefined).add({ ...entry, outcome: 'done', message: null, kafkaError: null })
    expect(read(path)).toContain('topics.delete')
  })

  it('from an earlier upload does not prevent new ones', async () => {
    const { folder, path } = folderWith('brokerbench-uploads/old.csv', '')
    folder.lock(path)
    expect(read(await openUiFiles(folder.path).upload({ name: 'new.csv', from: 0, content: btoa('new') }))).toBe('new')
  })
})
