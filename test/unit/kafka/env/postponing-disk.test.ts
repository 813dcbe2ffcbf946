import { describe, expect, it } from 'vitest'
import { decodeEpochs } from '../../../../broker-core/broker/storage/directory/checkpoints.ts'
import { type Disk, DiskError, type DiskFile, type ReadableDisk } from '../../../../broker-core/kafka/env/disk.ts'
import { journalHeader } from '../../../../broker-core/kafka/env/postponed/change-journal.ts'
import { lastingRefusalMs, PostponingDisk } from '../../../../broker-core/kafka/env/postponed/postponing-disk.ts'
import { readSettledView } from '../../../../broker-core/kafka/env/postponed/settled-view.ts'
import { readWhole, replaceWhole } from '../../../../broker-core/kafka/env/whole-file.ts'
import { type FileRules, fileRules } from '../../../helpers/simulation/file-rules.ts'
import { SimulatedCrash, SimulatedDisk } from '../../../helpers/simulation/sim-disk.ts'
import { type SeededRandom, seededRandom } from '../../../helpers/simulation/sim-random.ts'
import { testStorage, text } from '../../../helpers/fakes/storage-env.ts'
import { bulk } from '../../../helpers/project/bulk.ts'

const root = 'data'
const quietWindows: FileRules = { ...fileRules.windows, scannedShare: 0 }

function setUp(rules: FileRules, seed = 1) {
  const env = testStorage(seed, 0, rules)
  const failures: DiskError[] = []
  env.disk.makeDirectory(root)
  const open = () => {
    env.disk.lock(`${root}/.lock`)
    return new PostponingDisk(root, env, error => failures.push(error))
  }
  return { env, failures, open }
}

/** Every file with its content, without those that may be left over by a crash. */
function readTree(disk: ReadableDisk, directory = root): string[] {
  const names = disk.list(directory).filter(name => !/^\.(lock|[0-9a-f]+\.tmp)$/.test(name))
  return names.sort().flatMap(name => {
    const path = `${directory}/${name}`
    return disk.isDirectory(path)
      ? [`${path}/`, ...readTree(disk, path)]
      : [`${path}: ${new TextDecoder().decode(readWhole(path, disk))}`]
  })
}

const put = (disk: Disk, name: string, content: string) => replaceWhole(root, name, [text(content)], disk)

const putJournal = (disk: Disk, lines: string) =>
  replaceWhole(`${root}/#postponed-changes-1`, 'leader-epoch-checkpoint', [text(`${journalHeader}\n${lines}`)], disk)

/** A program that keeps its files open, as a log does, and closes them only for a rename or a removal. */
class Program {
  readonly disk: Disk
  readonly #open = new Map<string, DiskFile>()

  constructor(disk: Disk) {
    this.disk = disk
  }

  file(path: string): DiskFile {
    const file = this.#open.get(path.toLowerCase()) ?? this.disk.open(path, 'create')
    this.#open.set(path.toLowerCase(), file)
    return file
  }

  close(...paths: string[]): void {
    for (const [path, file] of this.#open) {
      if (!paths.some(it => path.startsWith(it.toLowerCase()))) continue
      file.close()
      this.#open.delete(path)
    }
  }
}

/** One change that is possible in the state of `model`. With few names, changes often depend on each other. */
function pickStep(random: SeededRandom, model: Disk, number: number): (program: Program) => void {
  const directory = `${root}/${random.pick(['a', 'A', 'b', 'c'])}`
  const otherDirectory = `${root}/${random.pick(['a', 'B', 'c'])}`
  const path = `${directory}/${random.pick(['x', 'y', 'z'])}`
  const otherPath = `${directory}/${random.pick(['x', 'y', 'z'])}`
  if (!model.exists(directory)) return program => program.disk.makeDirectory(directory)
  if (!model.exists(path)) return program => void program.file(path)
  const choice = random.integer(10)
  if (choice < 3 && path !== otherPath) return program => (program.close(path, otherPath), program.disk.rename(path, otherPath))
  if (choice < 5 && !model.exists(otherDirectory))
    return program => (program.close(directory), program.disk.rename(directory, otherDirectory))
  if (choice < 6) return program => (program.close(path), program.disk.remove(path))
  if (choice < 7) return program => program.file(path).resize(0)
  if (choice < 8) return program => program.close(path)
  return program => program.file(path).writeAt([text(`${number};`)], program.file(path).size())
}

/** Runs the same steps on a disk that refuses nothing, and on one where files are often in use and the process is killed. */
function compareWithModel(seed: number): { busyCount: number; crashCount: number } {
  const random = seededRandom(seed).fork('steps')
  const { env, failures, open } = setUp({ ...fileRules.windows, scannedShare: 0.3 }, seed)
  const model = new Program(new SimulatedDisk(random.fraction, () => 0, fileRules.macos))
  model.disk.makeDirectory(root)
  let program = new Program(open())
  let crashCount = 0
  for (let number = 0; number < 60; number++) {
    const step = pickStep(random, model.disk, number)
    for (const each of [model, program]) step(each)
    const expected = readTree(model.disk)
    if (random.chance(0.2)) env.disk.crashAt = env.disk.changeCount + 1 + random.integer(6)
    env.advance(random.pick([0, 0, 20, 400]))
    env.disk.crashAt = Number.POSITIVE_INFINITY
    if (failures.some(failure => failure instanceof SimulatedCrash) || random.chance(0.05)) {
      crashCount += failures.splice(0).length
      if (program.disk instanceof PostponingDisk) program.disk.close()
      env.disk.restart('everything')
      expect(readTree(readSettledView(root, env.disk)), `seed ${seed}, step ${number}, before the restart`).toEqual(expected)
      program = new Program(open())
    }
    expect(readTree(program.disk), `seed ${seed}, step ${number}`).toEqual(expected)
  }
  env.disk.isScanned = false
  env.advance(15_000)
  expect(failures).toEqual([])
  expect(readTree(env.disk), `seed ${seed}, as stored`).toEqual(readTree(model.disk))
  return { busyCount: env.disk.busyCount, crashCount }
}

describe('DISK-39: a disk on which files are in use', () => {
  it('behaves like one that refuses nothing, also across crashes, and ends with the same files', () => {
    const runs = Array.from({ length: Number(process.env.CRASH_SEEDS ?? 1) * bulk(12, 40) }, (_, seed) => compareWithModel(seed))
    expect(runs.filter(run => run.busyCount === 0)).toEqual([])
    expect(runs.filter(run => run.crashCount > 0).length).toBeGreaterThan(runs.length / 4)
  })

  it('keeps a postponed change through a loss of power', () => {
    const { env, open } = setUp(quietWindows)
    const disk = open()
    put(disk, 'vote', 'first')
    env.disk.hold('data/vote', 60_000)
    put(disk, 'vote', 'second')
    put(disk, 'vote', 'third')
    disk.close()
    env.disk.restart('nothing')
    expect(readTree(open())).toEqual(['data/vote: third'])
  })

  it('keeps a copy, and a postponed rename of a new file, through a loss of power', () => {
    const { env, open } = setUp(quietWindows)
    const disk = open()
    put(disk, 'log', 'old')
    env.disk.hold('data/log', 60_000, 'read')
    disk.open('data/log', 'write').writeAt([text('unsynced')], 3)
    disk.open('data/new.tmp', 'create').close()
    env.disk.hold('data/new.tmp', 60_000)
    disk.rename('data/new.tmp', 'data/new')
    disk.close()
    env.disk.restart('nothing')
    expect(readTree(open())).toEqual(['data/log: old', 'data/new: '])
  })

  it('leaves a journal that earlier releases reject as a checkpoint of a newer version', () => {
    const { env, open } = setUp(quietWindows)
    const disk = open()
    put(disk, 'vote', 'first')
    env.disk.hold('data/vote', 60_000)
    disk.remove('data/vote')
    const journal = new TextDecoder().decode(env.disk.bytesOf('data/#postponed-changes-1/leader-epoch-checkpoint'))
    expect(() => decodeEpochs(journal)).toThrow('unknown version 1: start and stop the newer Brokerbench')
  })

  it('works off a long queue in rounds', () => {
    const { env, open } = setUp(quietWindows)
    const disk = open()
    put(disk, 'checkpoint', 'old')
    env.disk.hold('data/checkpoint', 5)
    for (let count = 0; count < 30; count++) put(disk, 'checkpoint', String(count))
    env.advance(10)
    expect(disk.hasPostponedChanges).toBe(true)
    env.advance(40)
    expect(readTree(env.disk)).toEqual(['data/checkpoint: 29'])
  })

  it('works off a long journal in rounds after a start, too', () => {
    const { env, open } = setUp(quietWindows)
    const first = open()
    put(first, 'checkpoint', 'old')
    env.disk.hold('data/checkpoint', 5)
    for (let count = 0; count < 30; count++) put(first, 'checkpoint', String(count))
    first.close()
    env.advance(10)
    const disk = open()
    expect([disk.hasPostponedChanges, readTree(disk)]).toEqual([true, ['data/checkpoint: 29']])
  })

  it('renames a directory between two background syncs that follow each other without a pause', async () => {
    const { env, open } = setUp(quietWindows)
    const disk = open()
    disk.makeDirectory('data/old')
    const file = disk.open('data/old/log', 'create')
    const synced = file.syncInBackground()
    file.close()
    disk.rename('data/old', 'data/new')
    expect(disk.hasPostponedChanges).toBe(true)
    await synced
    expect(readTree(env.disk)).toEqual(['data/new/', 'data/new/log: '])
  })

  it('warns once about a file that stays in use, and fails only when the refusal lasts', () => {
    const { env, failures, open } = setUp(quietWindows)
    const disk = open()
    put(disk, 'checkpoint', 'old')
    env.disk.hold('data/checkpoint', 2 * lastingRefusalMs)
    put(disk, 'checkpoint', 'new')
    put(disk, 'other', 'old')
    env.disk.hold('data/other', 60_000)
    disk.remove('data/other')
    env.advance(lastingRefusalMs - 2_000)
    expect([env.events, failures]).toEqual([['warn log-directory.file-in-use'], []])
    env.advance(4_000)
    expect(failures).toMatchObject([{ kind: 'busy', path: 'data/checkpoint' }])
  })

  it('removes in the background once the file is free', async () => {
    const { env, open } = setUp(quietWindows)
    const disk = open()
    put(disk, 'old.deleted', '')
    env.disk.hold('data/old.deleted', 5)
    const removed = disk.removeInBackground('data/old.deleted')
    await new Promise(setImmediate)
    expect(disk.exists('data/old.deleted')).toBe(true)
    env.advance(10)
    await removed
    expect(disk.exists('data/old.deleted')).toBe(false)
  })

  it('leaves most descriptors to the rest of the process', () => {
    const { env, open } = setUp(fileRules.linux)
    Object.assign(env.disk, { openFilesLimit: () => 80 })
    const disk = open()
    const files = Array.from({ length: 100 }, (_, index) => disk.open(`data/${index}`, 'create'))
    env.disk.openFilesMax = 11
    expect(() => env.disk.open('data/0', 'read')).not.toThrow()
    for (const file of files) file.writeAt([text('x')], 0)
    expect(files.filter(file => file.size() !== 1)).toEqual([])
  })

  it.each([
    ['a torn last line', '{"id":0,"from":"a","to":"b"}\n{"id":1,"fr', ['data/b: content']],
    ['a path outside the directory', '{"id":0,"from":"a","to":"../b"}\n', ['data/a: content']],
  ])('ignores %s in the journal', (_, journal, expected) => {
    const { env, open } = setUp(fileRules.linux)
    put(env.disk, 'a', 'content')
    putJournal(env.disk, journal)
    open()
    expect(readTree(env.disk)).toEqual(expected)
  })

  it('sets aside a journal that is damaged before its last line, and repeats none of its changes', () => {
    const { env, open } = setUp(fileRules.linux)
    put(env.disk, 'a', 'content')
    putJournal(env.disk, '{"id":0,"from":"a"}\ndamage\n{"id":1}\n')
    expect(open().hasLostChanges).toBe(true)
    expect(readTree(env.disk)).toEqual(['data/a: content', expect.stringContaining('data/postponed-changes.damaged: 1:')])
  })

  it('rejects the journal of a newer version', () => {
    const { env, open } = setUp(fileRules.linux)
    replaceWhole(`${root}/#postponed-changes-1`, 'leader-epoch-checkpoint', [text('2\n{"id":0}\n')], env.disk)
    expect(open).toThrow(new DiskError('io', 'data/#postponed-changes-1/leader-epoch-checkpoint', 'unknown version 2'))
  })
})
