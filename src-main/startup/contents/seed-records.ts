import { hash as digest } from 'node:crypto'
import { badInput } from '../../base/failures.ts'
import { seededRandom } from '../../base/random.ts'
import { encodeTypedRecord, type SerializedRecord } from '../../records/produce/encode-record.ts'
import { createRecordFactory } from '../../records/produce/record-factory.ts'
import { seededNowMs } from '../../records/produce/samples/generated-parts.ts'
import { firstGeneratedId } from '../../records/produce/samples/numbered-samples.ts'
import { SampleValues } from '../../records/produce/samples/sample-values.ts'
import { createSampleGenerator } from '../../records/produce/samples/schema-sample.ts'
import { type Seed, type SeedRecord, seedRecordsMax } from '../../settings/project/cluster-description.ts'
import { isJson, minifyJson, parseString } from '../../shared/json/json-scanner.ts'
import { plural } from '../../shared/text/numbers.ts'
import { locateFailure, prefixOrigin } from './contents-target.ts'
import { encodeFirstFit, encodeKeyField, findKeyField, orBadInput, type SeedEncoders } from './seed-encoders.ts'
import { type SeedList, type SeedSource, SeedStore } from './seed-store.ts'

/** The key, the value, and the name and value of each header, before they are encoded. */
export type SourceTexts = readonly (string | undefined)[]

/** In an object or array, a space outside of strings is always next to punctuation or to other white space. */
const possibleLayout = /[\t\n\r]|[[\]{}:,] | [[\]{}:,]/

function normalizeText(text: string | undefined): string | undefined {
  if (text !== undefined && /^[[{]/.test(text) && !possibleLayout.test(text)) return text
  if (text === undefined || !/^\s*[[{"]/.test(text) || !isJson(text)) return text?.replaceAll('\r\n', '\n')
  return text.startsWith('"') ? parseString(text.trim()) : minifyJson(text)
}

const hashSource = (topic: string, texts: SourceTexts): Buffer =>
  digest('sha256', JSON.stringify([topic, ...texts.map(normalizeText)]), 'buffer')

const createRandom = (hash: Buffer, occurrence: number) => seededRandom(hash.readInt32BE() ^ Math.imul(occurrence, 0x9e3779b1))

interface CollectedSeeds {
  readonly records: SeedList
  readonly notes: readonly string[]
  /** The declared schema versions that encode the records. */
  readonly schemaIndexes: readonly number[]
}

function countRecordsAtMost(seed: Seed): number {
  if (seed.kind === 'file') return seedRecordsMax
  return seed.kind === 'generate' ? seed.count : seed.records.length
}

/** Reads, generates and encodes the records. Throws BAD_INPUT with a record's origin. */
export async function collectSeeds(
  seeds: readonly Seed[],
  encoders: SeedEncoders,
): Promise<{ readonly store: SeedStore; readonly byTopic: ReadonlyMap<string, CollectedSeeds> }> {
  const recordsMax = seeds.reduce((sum, it) => sum + countRecordsAtMost(it), 0)
  const store = new SeedStore(Math.min(recordsMax, seedRecordsMax))
  const seedsByTopic = new Map(seeds.map(it => [it.topic, [] as Seed[]]))
  for (const seed of seeds) seedsByTopic.get(seed.topic)?.push(seed)
  const byTopic = new Map<string, CollectedSeeds>()
  for (const [topic, topicSeeds] of seedsByTopic) {
    const first = store.count
    const collector = new TopicCollector(store, encoders)
    for (const seed of topicSeeds) await collector.add(seed)
    const { notes, schemaIndexes } = collector
    byTopic.set(topic, { records: store.listFrom(first), notes, schemaIndexes: [...schemaIndexes] })
  }
  return { store, byTopic }
}

class TopicCollector {
  readonly notes: string[] = []
  readonly schemaIndexes = new Set<number>()
  readonly #store: SeedStore
  readonly #encoders: SeedEncoders

  constructor(store: SeedStore, encoders: SeedEncoders) {
    this.#store = store
    this.#encoders = encoders
  }

  async add(seed: Seed): Promise<void> {
    const { topic } = seed
    let { origin } = seed
    try {
      if (seed.kind === 'generate') this.#addGenerated(seed)
      else if (seed.kind === 'file') {
        const { chooseFormat, readSeedFile } = await import('./seed-file.ts')
        const locate = (line: number) => prefixOrigin(seed.origin, `${seed.file.name}: line ${line}`)
        const source = { locate, partition: null, hasPlaceholders: false, isTable: chooseFormat(seed) === 'csv' }
        const notes = await readSeedFile(seed, this.#encoders, (record, texts, line) =>
          this.#push(source, hashSource(topic, texts), () => record, line),
        )
        this.notes.push(...notes)
      } else
        for (const [index, record] of seed.records.entries()) {
          origin = record.origin ?? seed.origin
          this.#addInline({ ...record, topic, origin }, index)
        }
    } catch (error) {
      throw locateFailure(origin, error)
    }
  }

  #addInline(record: SeedRecord, index: number): void {
    const { topic, key, value, headers, origin, partition, fixedParts } = record
    const encoders = this.#encoders.forRecord(topic, record)
    const hash = hashSource(topic, [key?.text, value?.text, ...headers.flatMap(it => [it.name, it.value?.text])])
    const hasPlaceholders = record.fillPlaceholders && [key, value].some(it => it?.text.includes('{{'))
    this.#push({ locate: () => origin, partition, hasPlaceholders, fixedParts }, hash, occurrence =>
      record.fillPlaceholders
        ? createRecordFactory(record, encoders)({ index, line: '', nowMs: Date.now(), random: createRandom(hash, occurrence) })
        : encodeTypedRecord(record, encoders),
    )
  }

  /** A record depends only on its number, so a higher count adds records after the same first ones. */
  #addGenerated(seed: Extract<Seed, { kind: 'generate' }>): void {
    const { topic, subject, keyField, count } = seed
    this.#checkRoom(count)
    const valueEncoder = this.#encoders.require(subject)
    const keyEncoder = this.#encoders.findDefault(topic, 'key')
    const problem = `cannot generate records from ${subject}`
    const values = orBadInput(problem, () => createSampleGenerator(valueEncoder.schema))
    const keys = keyEncoder && orBadInput(problem, () => createSampleGenerator(keyEncoder.schema))
    const hash = hashSource(topic, [subject])
    const idName = keyField?.split('.').at(-1)
    const generate = (number: number): SerializedRecord => {
      const random = createRandom(hash, number)
      const id = firstGeneratedId + number
      const options = { nowMs: seededNowMs, contentRandom: random, findId: (name: string) => (name === idName ? id : undefined) }
      let text = values.generate(new SampleValues({ ...options, shapeRandom: random }))
      // Without `shapeRandom`, no optional field is left out.
      if (keyField !== undefined && findKeyField(Buffer.from(text), keyField) === undefined)
        text = values.generate(new SampleValues(options))
      const value = valueEncoder.encode(text)
      if (keyField !== undefined) return { key: encodeKeyField(Buffer.from(text), keyField, keyEncoder), value, headers: [] }
      const key =
        keyEncoder &&
        keys &&
        encodeFirstFit(keyEncoder, 'key', [keys.generate(new SampleValues({ ...options, findId: () => id }))])
      return { key: key ?? null, value, headers: [] }
    }
    const source = { locate: () => seed.origin, partition: null, hasPlaceholders: false }
    for (let added = 0; added < count; added += 1) this.#push(source, hash, number => orBadInput(problem, () => generate(number)))
  }

  #push(source: SeedSource, hash: Buffer, create: (occurrence: number) => SerializedRecord, line = 0): void {
    this.#checkRoom(1)
    const record = create(this.#store.addId(hash))
    const outputs = this.#encoders.takeOutputs()
    this.#store.write(record, source, line, outputs)
    for (const index of outputs.values()) this.schemaIndexes.add(index)
  }

  #checkRoom(count: number): void {
    if (this.#store.count + count > seedRecordsMax)
      throw badInput(`seeds are limited to ${plural(seedRecordsMax, 'record')}`, 'Use “brokerbench import” for more.')
  }
}
