// A project lives through a year. After every step, `up` must name exactly what differs from a new clone, nothing that was put there on
// purpose may be gone, a caught-up group must get no record again, and every schema id must still mean its schema, also in bundles and
// exports. `YEAR_SEED` chooses another year.
import { expect, it } from 'vitest'
import { committedOffsets } from '../../broker-core/client/admin/group-offsets.ts'
import { createTopics, deleteTopics } from '../../broker-core/client/admin/topics.ts'
import { type NextFraction, pickOne, randomWholeNumber, seededRandom } from '../../src-main/base/random.ts'
import { branches, type Contents, declaredNames, findDifferences } from './branches.ts'
import { checkBundle, checkExport } from './copies.ts'
import { Project } from './project.ts'

const seed = Number(process.env['YEAR_SEED'] ?? 1)
const poll = { timeout: 60_000, interval: 100 }

/** The records of each topic, and the offset of the group `billing`. */
interface Data {
  readonly records: Readonly<Record<string, readonly string[]>>
  readonly offset: number | undefined
}

class Year {
  readonly project = new Project()
  readonly #random: NextFraction
  day = 0
  #branch = branches['main'] as Contents
  /** What must not disappear: seed records, copied records, the group's offset, and what a restore has brought back. */
  #kept: Data = { records: {}, offset: undefined }
  readonly #snapshots = new Map<string, Data>()
  /** What the application's serializers have cached. */
  readonly #schemasById = new Map<number, string>()

  constructor(random: NextFraction) {
    this.#random = random
    this.project.checkOut(this.#branch)
  }

  readonly steps: Readonly<Record<string, () => Promise<unknown>>> = {
    checkOut: async () => {
      if (this.#toss()) await this.project.run('down')
      this.#checkOutAny()
    },
    jump: () => this.#jump(),
    produce: () => this.#produce(),
    save: async () => {
      const name = `saved ${randomWholeNumber(this.#random, 1, 3)}`
      await this.#runCommand('snapshots', 'save', name, '--replace')
      this.#snapshots.set(name, await this.#readData())
    },
    share: () => this.#share(),
    restore: () => this.#restore(),
    fresh: () => this.#startFresh(),
    kill: () => this.#killUp(),
    fillDisk: () => this.#fillDisk(),
  }

  async check(): Promise<void> {
    const { project } = this
    const printed = await project.up()
    const actual = await project.observe()
    const reported = printed.split('\n').filter(it => /Not applied|Differs from the file/.test(it))
    const named = [...declaredNames.topics, ...declaredNames.subjects].filter(name => reported.some(it => it.includes(name)))
    expect(named, printed).toEqual(findDifferences(this.#branch, actual))
    // The warning about a full disk takes the place of "up to date".
    const again = await project.up()
    expect(again.includes('up to date'), again).toBe(named.length === 0 && !again.includes('The disk is full'))

    const data = await this.#readData()
    const records = { ...this.#kept.records }
    for (const [topic, kept] of Object.entries(records))
      expect(data.records[topic], topic).toEqual(expect.arrayContaining([...kept]))
    if (this.#kept.offset !== undefined) expect(data.offset).toBe(this.#kept.offset)
    for (const [topic, { seeds }] of Object.entries(actual.topics))
      records[topic] = [...new Set([...(records[topic] ?? []), ...seeds])]
    this.#kept = { ...this.#kept, records }

    for (const [id, schema] of this.#schemasById)
      expect(await project.callRegistry(`/schemas/ids/${id}`)).toMatchObject({ schema })
  }

  #toss = (): boolean => this.#random() < 0.5
  #runCommand = (...args: string[]) => this.project.run('kafka-commands', ...args)

  #checkOutAny(): void {
    this.#branch = pickOne(this.#random, Object.values(branches))
    this.project.checkOut(this.#branch)
  }

  async #readData(): Promise<Data> {
    const records: Record<string, string[]> = {}
    for (const topic of [...declaredNames.topics, 'archive']) {
      const stored = await this.project.read(topic)
      if (stored !== undefined) records[topic] = stored
    }
    const offsets = await this.project.withClient(client => committedOffsets(client, 'billing'))
    return { records, offset: offsets.find(it => it.topic === 'customers')?.offset }
  }

  /** An ordinary topic shows that retention has run. */
  async #jump(): Promise<void> {
    const { project } = this
    await project.withClient(client => createTopics(client, [{ name: 'canary' }]))
    await project.produce('canary', 'application', 'soon gone')
    const isStopped = this.#toss()
    if (isStopped) await project.run('down')
    const days = randomWholeNumber(this.#random, 8, 60)
    project.jump(days)
    this.day += days
    await (isStopped ? project.upBesideOtherProgram(this.#toss() ? 'bootstrap' : 'registry') : project.up())
    await expect.poll(() => project.read('canary').catch(String), poll).toEqual([])
    await project.withClient(client => deleteTopics(client, ['canary']))
  }

  /** A new service registers its schema. It and an earlier one, which has cached its id, then produce. */
  async #produce(): Promise<void> {
    const { project } = this
    const name = `Event${this.#schemasById.size}`
    const schema = JSON.stringify({ type: 'record', name, fields: [] })
    const { id } = await project.callRegistry<{ id: number }>(`/subjects/${name}/versions`, { schema })
    expect(this.#schemasById.get(id)).toBeUndefined()
    this.#schemasById.set(id, schema)
    for (const usedId of [id, pickOne(this.#random, [...this.#schemasById.keys()])])
      await project.produce('orders', 'application', `schema ${usedId} on day ${this.day}`)
    await project.produce('customers', 'application', `signed up on day ${this.day}`)
    const target = ['--group', 'billing', '--topic', 'customers']
    await this.#runCommand('consumer-groups', '-c', 'local', ...target, '--reset-offsets', '--to-latest', '--execute')
    this.#kept = { ...this.#kept, offset: (await this.#readData()).offset }
  }

  /** Every serializer produces with its cached id. The orders are then copied to another topic, and the cluster is handed to someone else. */
  async #share(): Promise<void> {
    const { project } = this
    await this.#produce()
    await project.withClient(client => createTopics(client, [{ name: 'events' }]))
    for (const id of this.#schemasById.keys()) await project.produce('events', 'application', Uint8Array.of(0, 0, 0, id >> 8, id))
    await this.#runCommand('copy', 'orders', '--to-topic', 'archive', '--create')
    const { records, offset } = await this.#readData()
    this.#kept = { records: { ...this.#kept.records, archive: records['archive'] ?? [] }, offset }
    await (this.#toss() ? checkBundle : checkExport)(project, { schemas: this.#schemasById, offset })
  }

  async #restore(): Promise<void> {
    if (this.#snapshots.size === 0) return
    const [name, data] = pickOne(this.#random, [...this.#snapshots])
    if (this.#toss()) await this.project.run('down')
    await this.#runCommand('snapshots', 'restore', name)
    this.#kept = data
  }

  async #startFresh(): Promise<void> {
    const { project } = this
    const before = await this.#readData()
    if (this.#toss()) await project.run('down')
    const snapshot = /restore "(.+)"/.exec(await project.up('--fresh'))?.[1] ?? 'none'
    expect(findDifferences(this.#branch, await project.observe())).toEqual([])
    expect(await project.read('orders')).toEqual([])
    this.#kept = { records: {}, offset: undefined }
    if (this.#random() < 0.7) return
    await this.#runCommand('snapshots', 'restore', snapshot)
    this.#kept = before
  }

  async #killUp(): Promise<void> {
    const { project } = this
    const listSnapshots = async () =>
      (await this.#runCommand('snapshots', 'list', '--json')).stdout.match(/Before reset \d+/g) ?? []
    const earlier: string[] = await listSnapshots()
    const before = await this.#readData()
    await project.run('down')
    this.#checkOutAny()
    await project.killUp(randomWholeNumber(this.#random, 300, 3_000), ...(this.#toss() ? ['--fresh'] : []))
    await project.up()
    const snapshot = (await listSnapshots()).find(it => !earlier.includes(it))
    if (snapshot === undefined) return
    await this.#runCommand('snapshots', 'restore', snapshot)
    this.#kept = before
  }

  async #fillDisk(): Promise<void> {
    const { project } = this
    const tryProducing = () => project.produce('orders', 'application', 'while the disk is full').then(() => 'accepted', String)
    if (this.#toss()) await project.run('down')
    this.#checkOutAny()
    project.disk.leave(this.#toss() ? 0 : 50_000_000)
    await project.up()
    await expect.poll(tryProducing, poll).toContain('nearly full')
    await this.check()
    project.disk.clear()
    await expect.poll(tryProducing, poll).toBe('accepted')
  }
}

it(`keeps a project true to its file for a year (seed ${seed})`, async () => {
  const random = seededRandom(seed)
  const year = new Year(random)
  await year.check()
  const history: string[] = []
  while (year.day < 365) {
    const [name, step] = pickOne(random, Object.entries(year.steps))
    history.push(name)
    await step()
      .then(() => year.check())
      .catch((error: unknown) => {
        throw new Error(`on day ${year.day}, after ${history.join(', ')}`, { cause: error })
      })
  }
  expect(new Set(history)).toEqual(new Set(Object.keys(year.steps)))
})
