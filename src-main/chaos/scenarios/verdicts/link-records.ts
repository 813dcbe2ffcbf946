import { groupedBy } from '../../../../broker-core/kafka/base/grouped-by.ts'
import { formatPath, type PathStep } from '../../../shared/fields/field-path.ts'
import type { ScenarioLink } from '../link-field.ts'
import { type RunEvidence, partitionKey, type TopicLog, type LocatedRecord, listLoggedRecords } from './run-evidence.ts'

export interface LinkedInput extends LocatedRecord {
  /** The committed output records that carry its id. Inputs with the same id get one each, and the last of them gets the rest. */
  readonly outputs: readonly LocatedRecord[]
  /** Whether any output carries its id. */
  readonly isIdSeen: boolean
}

export interface LinkedRecords {
  readonly inputs: readonly LinkedInput[]
  readonly aborted: readonly LinkedInput[]
  readonly outputCount: number
  /** The input field that serves as the id. */
  readonly field: string
  readonly areIdsUnique: boolean
}

const keyLink: ScenarioLink = { input: ['key'], output: ['key'] }

/** Returns a function that reads the id of a record, which is undefined if it has none. */
function createIdReader(path: readonly PathStep[]): (located: LocatedRecord) => string | number | undefined {
  const field = formatPath(path)
  // Without decoded fields, keys are compared as bytes.
  return ({ record }) => (record.fields === undefined ? (record.key ?? undefined) : record.fields.get(field))
}

/** A copy that a `duplicate` fault or a lost response left in the log is not a new input, and only originals were acknowledged. */
function withoutCopies(records: readonly LocatedRecord[], { produced }: RunEvidence): LocatedRecord[] {
  const attemptsByContent = groupedBy(produced, it => `${partitionKey(it)} ${it.checksum}`)
  const partitionKeys = new Map([...new Set(records.map(it => it.log))].map(log => [log, partitionKey(log)]))
  const recordsByContent = groupedBy(records, ({ log, record }) => `${partitionKeys.get(log)} ${record.checksum}`)
  const copies = [...recordsByContent].flatMap(([content, equalRecords]) => {
    const originalCount = attemptsByContent.get(content)?.filter(it => it.code === 0 || it.acks === 0).length
    return originalCount === undefined ? [] : equalRecords.slice(Math.max(1, originalCount))
  })
  const excluded = new Set(copies)
  return records.filter(it => !excluded.has(it))
}

const detectionSample = 200

/** Finds a field that is unique among the inputs, and that most outputs repeat under the same key. */
function detectLink(
  inputs: readonly LocatedRecord[],
  outputs: readonly LocatedRecord[],
): { input: string; output: string } | undefined {
  const sample = outputs.slice(0, detectionSample)
  for (const input of inputs[0]?.record.fields?.keys() ?? []) {
    const byId = new Map(inputs.map(({ record }) => [record.fields?.get(input), record]))
    byId.delete(undefined)
    if (byId.size < inputs.length) continue
    const matches = (output: string) =>
      sample.filter(({ record }) => {
        const source = byId.get(record.fields?.get(output))
        return source !== undefined && (source.key === null || source.key === record.key)
      })
    const output = [...(sample[0]?.record.fields?.keys() ?? [])].find(it => matches(it).length > sample.length / 2)
    if (output !== undefined) return { input, output }
  }
  return undefined
}

interface Sources {
  readonly from: string
  readonly to: string
  readonly link: ScenarioLink | undefined
  /** Read after `outputLogs`, so that they contain the input of every output. */
  readonly inputLogs: readonly TopicLog[]
  readonly outputLogs: readonly TopicLog[]
  readonly history: RunEvidence
  /** The positions of poison records, which need no output. */
  readonly isPoison: (located: LocatedRecord) => boolean
}

/** Pairs each input record with its outputs. Inputs without an id are left out. */
export function linkRecords({ from, to, link, inputLogs, outputLogs, history, isPoison }: Sources): LinkedRecords {
  const originals = withoutCopies(listLoggedRecords(inputLogs, 'visible', from), history).filter(it => !isPoison(it))
  const outputs = listLoggedRecords(outputLogs, 'visible', to)
  const areKeysUnique = new Set(originals.map(it => it.record.key).filter(key => key !== null)).size === originals.length
  const detected = link === undefined && !areKeysUnique ? detectLink(originals, outputs) : undefined
  const { input, output } = link ?? keyLink
  const inputId = detected ? ({ record }: LocatedRecord) => record.fields?.get(detected.input) : createIdReader(input)
  const outputId = detected ? ({ record }: LocatedRecord) => record.fields?.get(detected.output) : createIdReader(output)
  const outputsById = groupedBy(outputs, outputId)
  const inputsById = groupedBy(originals, inputId)
  inputsById.delete(undefined)
  const inputs = [...inputsById].flatMap(([id, sameId]) => {
    const idOutputs = outputsById.get(id) ?? []
    return sameId.map((located, index) => {
      const isLast = index === sameId.length - 1
      return { ...located, outputs: idOutputs.slice(index, isLast ? undefined : index + 1), isIdSeen: idOutputs.length > 0 }
    })
  })
  const aborted = listLoggedRecords(inputLogs, 'aborted', from).flatMap(located => {
    const id = inputId(located)
    if (id === undefined || inputsById.has(id)) return []
    const idOutputs = outputsById.get(id) ?? []
    return [{ ...located, outputs: idOutputs, isIdSeen: idOutputs.length > 0 }]
  })
  const field = detected?.input ?? formatPath(input)
  return { inputs, aborted, outputCount: outputs.length, field, areIdsUnique: inputsById.size === inputs.length }
}
