// Pairs an application's input records with its output records, so that a scenario can tell which were lost or duplicated. The *link* names
// the input field that serves as the id, and the output field that repeats it. It is the one that the user gave, or else the key. If keys
// repeat, a link is detected: for the input {"id": 17} and the output {"orderId": 17}, it is `value.id` → `value.orderId`.
import { groupedBy } from '../../../../broker-core/kafka/base/grouped-by.ts'
import { formatPath, type PathStep } from '../../../shared/fields/field-path.ts'
import type { ScenarioLink } from '../link-field.ts'
import {
  type ClientEvent,
  type RunEvidence,
  partitionKey,
  type TopicLog,
  type LocatedRecord,
  listLoggedRecords,
} from './run-evidence.ts'

export interface LinkedInput extends LocatedRecord {
  /** The committed output records that carry its id. Inputs with the same id get one each, and the last of them gets the rest. */
  readonly outputs: readonly LocatedRecord[]
  /** Whether any output carries its id. */
  readonly isIdSeen: boolean
}

export interface LinkedRecords {
  readonly inputs: readonly LinkedInput[]
  /** The inputs from aborted transactions whose id no committed input has. */
  readonly aborted: readonly LinkedInput[]
  readonly outputCount: number
  /** The input field that serves as the id. */
  readonly field: string
  readonly areIdsUnique: boolean
}

const keyLink: ScenarioLink = { input: ['key'], output: ['key'] }

/** A produce attempt succeeds with error code 0, or with acks=0, for which there is no response. */
const wasSuccessful = ({ code, acks }: ClientEvent): boolean => code === 0 || acks === 0

/** Returns a function that reads the id of a record, which is undefined if it has none. */
function createIdReader(path: readonly PathStep[]): (located: LocatedRecord) => string | number | undefined {
  const field = formatPath(path)
  // Without decoded fields, keys are compared by their checksum.
  return ({ record }) => (record.fields === undefined ? (record.key ?? undefined) : record.fields.get(field))
}

/**
 * Removes the copies that a `duplicate` fault or a lost response left in the log, which are not new inputs. Of several records with the same
 * content, as many are originals as the producer saw succeed, and at least one.
 */
function withoutCopies(records: readonly LocatedRecord[], { produced }: RunEvidence): LocatedRecord[] {
  const attemptsByContent = groupedBy(produced, it => `${partitionKey(it)} ${it.checksum}`)
  const partitionKeys = new Map([...new Set(records.map(it => it.log))].map(log => [log, partitionKey(log)]))
  const recordsByContent = groupedBy(records, ({ log, record }) => `${partitionKeys.get(log)} ${record.checksum}`)
  const copies = [...recordsByContent].flatMap(([content, equalRecords]) => {
    const originalCount = attemptsByContent.get(content)?.filter(wasSuccessful).length
    return originalCount === undefined ? [] : equalRecords.slice(Math.max(1, originalCount))
  })
  const copySet = new Set(copies)
  return records.filter(it => !copySet.has(it))
}

const detectionSampleSize = 200

/** Finds a field that is unique among the inputs, and that most outputs repeat under the same key. */
function detectLink(
  inputs: readonly LocatedRecord[],
  outputs: readonly LocatedRecord[],
): { input: string; output: string } | undefined {
  const sampledOutputs = outputs.slice(0, detectionSampleSize)
  for (const inputField of inputs[0]?.record.fields?.keys() ?? []) {
    const inputsById = new Map(inputs.map(({ record }) => [record.fields?.get(inputField), record]))
    inputsById.delete(undefined)
    const isUniqueId = inputsById.size === inputs.length
    if (!isUniqueId) continue
    const listMatchingOutputs = (outputField: string) =>
      sampledOutputs.filter(({ record }) => {
        const inputRecord = inputsById.get(record.fields?.get(outputField))
        return inputRecord !== undefined && (inputRecord.key === null || inputRecord.key === record.key)
      })
    const outputField = [...(sampledOutputs[0]?.record.fields?.keys() ?? [])].find(
      it => listMatchingOutputs(it).length > sampledOutputs.length / 2,
    )
    if (outputField !== undefined) return { input: inputField, output: outputField }
  }
  return undefined
}

interface Sources {
  /** The input topic and the output topic. */
  readonly from: string
  readonly to: string
  readonly link: ScenarioLink | undefined
  /** Read after `outputLogs`, so that they contain the input of every output. */
  readonly inputLogs: readonly TopicLog[]
  readonly outputLogs: readonly TopicLog[]
  readonly history: RunEvidence
  /** Whether a record is a poison record, which needs no output. */
  readonly isPoison: (located: LocatedRecord) => boolean
}

/** Pairs each input record with its outputs. Inputs without an id are left out. */
export function linkRecords({ from, to, link, inputLogs, outputLogs, history, isPoison }: Sources): LinkedRecords {
  const originalInputs = withoutCopies(listLoggedRecords(inputLogs, 'visible', from), history).filter(it => !isPoison(it))
  const outputs = listLoggedRecords(outputLogs, 'visible', to)
  const distinctKeys = new Set(originalInputs.map(it => it.record.key).filter(key => key !== null))
  const areKeysUnique = distinctKeys.size === originalInputs.length
  const detectedLink = link === undefined && !areKeysUnique ? detectLink(originalInputs, outputs) : undefined
  const { input: inputPath, output: outputPath } = link ?? keyLink
  const readInputId = detectedLink
    ? ({ record }: LocatedRecord) => record.fields?.get(detectedLink.input)
    : createIdReader(inputPath)
  const readOutputId = detectedLink
    ? ({ record }: LocatedRecord) => record.fields?.get(detectedLink.output)
    : createIdReader(outputPath)
  const outputsById = groupedBy(outputs, readOutputId)
  const inputsById = groupedBy(originalInputs, readInputId)
  inputsById.delete(undefined)
  const inputs = [...inputsById].flatMap(([id, inputsWithId]) => {
    const outputsWithId = outputsById.get(id) ?? []
    return inputsWithId.map((located, index) => {
      const isLast = index === inputsWithId.length - 1
      return {
        ...located,
        outputs: outputsWithId.slice(index, isLast ? undefined : index + 1),
        isIdSeen: outputsWithId.length > 0,
      }
    })
  })
  const aborted = listLoggedRecords(inputLogs, 'aborted', from).flatMap(located => {
    const id = readInputId(located)
    if (id === undefined || inputsById.has(id)) return []
    const outputsWithId = outputsById.get(id) ?? []
    return [{ ...located, outputs: outputsWithId, isIdSeen: outputsWithId.length > 0 }]
  })
  const field = detectedLink?.input ?? formatPath(inputPath)
  return { inputs, aborted, outputCount: outputs.length, field, areIdsUnique: inputsById.size === inputs.length }
}
