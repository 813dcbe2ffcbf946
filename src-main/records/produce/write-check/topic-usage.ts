// Finds out which format a topic's keys and values have, before a record is produced to it. The evidence is a sample of its records and
// its subjects in the registry. Example: if the sampled values have Confluent's prefix with an Avro schema, new values should have it too.
import { KafkaClientError } from '../../../../broker-core/client/client-error.ts'
import type { KafkaClient } from '../../../../broker-core/client/kafka-client.ts'
import { once, type Once } from '../../../base/once.ts'
import type { HttpAddress } from '../../../connections/http/http-address.ts'
import { registrySchemas } from '../../../connections/registry/registry-schemas.ts'
import type { Envelope } from '../../../contract/envelope.ts'
import {
  type ChosenDecoder,
  type Decoding,
  type DecodingChoice,
  newDecoding,
  type SchemaSources,
} from '../../../formats/decoders/decoding.ts'
import { type Framing, readFraming } from '../../../formats/decoders/schemas/framings.ts'
import type { Schemas } from '../../../formats/decoders/schemas/schemas.ts'
import { readSpringFraming } from '../../../formats/decoders/schemas/spring-header.ts'
import { createTopicFormat } from '../../../formats/decoders/topic-format/topic-format.ts'
import { isDominant, type UsualFormat } from '../../../formats/decoders/topic-format/usual-format.ts'
import { parseDeadLetter } from '../../dead-letters/error-headers.ts'
import { describePart, findMostFrequent, type PartFormat, type WrittenBytes } from './part-format.ts'
import { getSubjectLookup, type SubjectOfPart } from './subject-lookup.ts'
import { addNewestRecords, recordsToEstablishFormat, readWriteSample } from './write-sample.ts'
import { TopicKeys } from './topic-keys.ts'
import { type SpreadSample, UsualFormatCache } from '../../../formats/decoders/topic-format/usual-format-cache.ts'

/** A part of a record. Keys and values are examined separately, because their formats may differ. */
type Part = 'key' | 'value'
/** The sample consists of "windows": runs of consecutive records from several positions in the topic, oldest first. */
type Windows = SpreadSample['windows']

/** A topic that is about to be written to. */
export interface WriteTarget {
  readonly client: KafkaClient
  /** For reads that the user did not ask for. Default: `client`. */
  readonly backgroundClient?: KafkaClient
  readonly topic: string
  readonly registry: HttpAddress | null
  /** Where schemas are looked up. Default: only in the registry. */
  readonly schemas?: SchemaSources
  /** Creates a decoding, which is the pair of decoders for a topic's keys and values. Default: `newDecoding`. */
  readonly createDecoding?: (choice: DecodingChoice) => Decoding
  /** Default: `readWriteSample`. */
  readonly readSample?: () => Promise<Windows>
  /** The records that show how keys are partitioned. Default: the sample. */
  readonly keySample?: Windows
  /** Saves the lookup of a subject that is known not to exist. */
  readonly lacksSubject?: (name: string) => boolean
}

/** The topic and the registry by which the schema ids of records are resolved. */
export interface RecordOrigin {
  readonly topic: string
  readonly schemas: Schemas | undefined
}

/** What the sample says about a topic's keys or values. */
export interface PartUsage {
  /** The usual format, which is that of most sampled parts. Its kind is `framed` if they have schema ids, and `json` for plain JSON. */
  readonly expected: UsualFormat
  /**
   * The formats of the newest parts in each window of the sample. Those with a schema id have the kind `envelope`. If schema ids are
   * expected, all others are left out.
   */
  readonly windows: readonly (readonly PartFormat[])[]
  /** The most frequent format among the recent records, represented by the newest part that has it. */
  readonly mostFrequent: PartFormat | undefined
  /** True if the records show the topic's format so clearly that it takes precedence over the subject in the registry. */
  readonly hasEstablishedFormat: boolean
  /** Whether nearly all sampled parts are JSON or text. */
  readonly isMostlyText: boolean
}

/** The number of newest records among which the most frequent format is found. */
const recentRecords = 40
/** Describing a part means decoding all of it, which is too slow for the whole sample before each record. */
const describedPerWindow = 20

/** What a topic's records and subjects say about its format. Each is read once, on first use. */
export class TopicUsage {
  readonly target: WriteTarget
  readonly schemas: SchemaSources
  /** True if the records could not be read, although the topic may have some. */
  hasSamplingFailed = false
  /** Returns the decoding that checks the records which are about to be written. It detects each record's format automatically. */
  readonly openDecoding: Once<Decoding> = once(() => this.#openWith({ key: 'auto', value: 'auto' }))
  readonly #readSample = once(() => this.#readWindows())
  readonly #subjects = { key: once(() => this.#readSubject('key')), value: once(() => this.#readSubject('value')) }
  readonly #usages = { key: once(() => this.#describe('key')), value: once(() => this.#describe('value')) }

  constructor(target: WriteTarget) {
    this.target = target
    const schemaSources = target.schemas ?? { schemas: target.registry === null ? undefined : registrySchemas(target.registry) }
    // The usual formats are determined only once, so the cache's clock is stopped, and its entry never expires.
    const usual = new UsualFormatCache({
      read: async () => ({ windows: await this.#readSample(), isProvisional: false }),
      nowMs: () => 0,
    })
    // A `topicFormat` learns from each record that is decoded. The rest of the app must not learn from records that may never be
    // produced, so each decoding here gets a new one.
    this.schemas = { ...schemaSources, topicFormat: () => ({ ...createTopicFormat(), usual }) }
  }

  get origin(): RecordOrigin {
    return { topic: this.target.topic, schemas: this.schemas.schemas }
  }

  /** Returns the subject that the topic is associated with, or else the one that is named after it, such as `orders-value`. */
  findSubject(part: Part): Promise<SubjectOfPart> {
    return this.#subjects[part]()
  }

  describe(part: Part): Promise<PartUsage> {
    return this.#usages[part]()
  }

  async describeKeys(partitionCount: number): Promise<TopicKeys> {
    const windows = this.target.keySample ?? (await this.#readSample())
    const keys = new TopicKeys(this.hasSamplingFailed ? 'unreadable' : windows, partitionCount)
    const hasOwnSample = (this.target.keySample ?? this.target.readSample) !== undefined
    if (!keys.isMixed || hasOwnSample) return keys
    return new TopicKeys(await addNewestRecords(windows, this.target), partitionCount)
  }

  /** A dead-letter topic takes the records of any topic, in whatever format they have. */
  async hasDeadLetters(): Promise<boolean> {
    const records = await this.listRecent('value')
    return records.filter(it => parseDeadLetter(it.headers) !== undefined).length > records.length / 2
  }

  /** True if no sampled record has a value. */
  async isEmpty(): Promise<boolean> {
    return (await this.listRecent('value')).length === 0
  }

  /**
   * Lists the framings of the recent parts. A *framing* is the prefix or header by which a part names its schema. It is found in the record
   * itself, so this sends no request to the registry.
   */
  async listRecentFramings(part: Part): Promise<{ readonly framings: readonly Framing[]; readonly usesRegistry: boolean }> {
    const records = await this.listRecent(part)
    const framings = records.flatMap(record => findUsedFraming(this.origin, part, record) ?? [])
    // One schema id in a header is proof. Other binary data may start like a schema id by chance, so prefixes need a majority.
    const usesRegistry = framings.some(it => it.isInHeaders) || framings.length > records.length / 2
    return { framings, usesRegistry }
  }

  /** Returns a decoding for records copied from another topic. It resolves schema ids at their origin, but expects this topic's formats. */
  async openForeignDecoding(origin: RecordOrigin): Promise<Decoding> {
    // The first decoding that loads the usual formats determines them. That must be one with this topic's own schemas.
    await this.openDecoding()
    const decoding = newDecoding({ ...origin, topicFormat: this.schemas.topicFormat, key: 'auto', value: 'auto' })
    await decoding.loadUsualFormats()
    return decoding
  }

  async #openWith({ key, value }: Readonly<Record<Part, ChosenDecoder>>): Promise<Decoding> {
    const { topic, createDecoding = newDecoding } = this.target
    const decoding = createDecoding({ ...this.schemas, topic, key, value })
    await decoding.prepare((await this.#readSample()).flat())
    await decoding.loadUsualFormats()
    return decoding
  }

  /**
   * Lists the envelopes of the sampled parts that match their schema. An *envelope* is a framing whose schema has been looked up. Those
   * with the most frequent format come first, and otherwise the newest do. Up to `perWindow` records of each window are decoded with
   * `decoder`, which is `auto` to detect the format of each record.
   */
  async listEnvelopes(part: Part, decoder: ChosenDecoder, perWindow = describedPerWindow): Promise<readonly Envelope[]> {
    const { isMostlyText, mostFrequent } = await this.describe(part)
    if (decoder === 'auto' && isMostlyText) return []
    const envelopes = await this.#decodeEnvelopes(part, decoder, perWindow)
    // Binary records may be Avro without any framing. The decoder `subject` tries to read them with the latest schema of the subject.
    const mayBeBareAvro = envelopes.length === 0 && decoder === 'auto' && mostFrequent?.kind === 'binary'
    if (!mayBeBareAvro) return envelopes
    const { latest } = await this.findSubject(part)
    return latest?.type === 'AVRO' ? await this.#decodeEnvelopes(part, 'subject', perWindow) : []
  }

  async #decodeEnvelopes(part: Part, decoder: ChosenDecoder, perWindow: number): Promise<Envelope[]> {
    // The other part is left as hex, which needs no schema.
    const decoding = await (decoder === 'auto'
      ? this.openDecoding()
      : this.#openWith({ key: 'hex', value: 'hex', [part]: decoder }))
    const newestFirst = (await this.#describeWindows(decoding, part, perWindow)).flat().toReversed()
    const validFormats = newestFirst.filter(it => it.envelope !== undefined && it.problem === undefined)
    return putMostFrequentFirst(validFormats).flatMap(it => it.envelope ?? [])
  }

  async #describe(part: Part): Promise<PartUsage> {
    const decoding = await this.openDecoding()
    const usualFormat = (await decoding.loadUsualFormats())[part]
    return summarizeUsage(usualFormat, await this.#describeWindows(decoding, part, describedPerWindow))
  }

  /** Decodes the newest `perWindow` parts in each window of the sample, and returns their formats. */
  async #describeWindows(decoding: Decoding, part: Part, perWindow: number): Promise<PartFormat[][]> {
    return (await this.#readSample()).map(window =>
      window
        .filter(record => record[part] !== null)
        .slice(-perWindow)
        .flatMap(record => describePart(decoding, part, record) ?? []),
    )
  }

  /** Returns the newest `recentRecords` records in which the part is not null, or all those of the last window if it has more. */
  async listRecent(part: Part): Promise<readonly WrittenBytes[]> {
    const windows = (await this.#readSample()).map(window => window.filter(record => record[part] !== null))
    const newestWindowSize = windows.at(-1)?.length ?? 0
    return windows.flat().slice(-Math.max(recentRecords, newestWindowSize))
  }

  /** Returns no windows if the topic cannot be read: the user may only be allowed to write to it, or it may not exist yet. */
  async #readWindows(): Promise<Windows> {
    const { client, backgroundClient, topic, readSample = () => readWriteSample(client, topic, backgroundClient) } = this.target
    try {
      return await readSample()
    } catch (error) {
      const isTopicMissing = error instanceof KafkaClientError && error.code === 'UNKNOWN_TOPIC_OR_PARTITION'
      this.hasSamplingFailed = !isTopicMissing
      return []
    }
  }

  /** Looks up the part's subject. If the registry is known to be down, and the topic's records don't use it, the lookup is not awaited. */
  async #readSubject(part: Part): Promise<SubjectOfPart> {
    const { client, registry, topic } = this.target
    const name = `${topic}-${part}`
    if (registry === null || this.target.lacksSubject?.(name) === true) return { name }
    const lookup = getSubjectLookup(client)
    const outageProblem = lookup.findRecentOutage()
    if (outageProblem === undefined) return await lookup.read(registry, { topic, part })
    // The registry has failed recently. Waiting for it again is only worthwhile if the new records may need a schema.
    const mayUseRegistry = (await this.isEmpty()) || (await this.listRecentFramings(part)).usesRegistry
    if (mayUseRegistry) return await lookup.read(registry, { topic, part })
    // This checks in the background whether the registry is back.
    lookup.probe(registry, name)
    return { name, problem: outageProblem }
  }
}

function summarizeUsage(expected: UsualFormat, allWindows: PartUsage['windows']): PartUsage {
  const expectsSchemaIds = expected.kind === 'framed'
  const relevantWindows = expectsSchemaIds ? allWindows.map(window => window.filter(it => it.kind === 'envelope')) : allWindows
  const windows = relevantWindows.filter(window => window.length > 0)
  const mostFrequent = findMostFrequent(windows.flat().toReversed().slice(0, recentRecords))
  // With schema ids, a single record establishes the format, even if its schema is unavailable.
  const hasSchemaIds = mostFrequent?.kind === 'envelope' || mostFrequent?.hasUnavailableSchema === true
  const isMostlyPlainText = mostFrequent?.kind === 'text' && isDominant(windows, it => it.kind === 'text')
  return {
    expected,
    windows,
    mostFrequent,
    hasEstablishedFormat: hasSchemaIds || allWindows.flat().length >= recordsToEstablishFormat,
    isMostlyText: expected.kind === 'json' || isMostlyPlainText,
  }
}

/** Moves the parts with the format that is most frequent among the newest ones to the front. `formats` is ordered newest first. */
function putMostFrequentFirst(formats: readonly PartFormat[]): PartFormat[] {
  const signature = findMostFrequent(formats.slice(0, recentRecords))?.signature
  return [...formats.filter(it => it.signature === signature), ...formats.filter(it => it.signature !== signature)]
}

/** Returns the framing of a record's part, or undefined if it has none. `hasGlobalIds` is set for Apicurio, whose ids may be longer. */
export function findUsedFraming({ topic, schemas }: RecordOrigin, part: Part, record: WrittenBytes): Framing | undefined {
  const { [part]: bytes, headers } = record
  if (bytes === null) return undefined
  return readSpringFraming(part, headers) ?? readFraming(part, bytes, headers, topic, schemas?.hasGlobalIds === true)
}
