import { useMemo, useState } from 'react'
import { decodeText } from '../../../../src-main/shared/text/decode-text.ts'
import type { GroupDetail, GroupPartition } from '../../../../src-main/contract/views/groups.ts'
import { useTopics } from '../../../bridge/use-topics.ts'
import { FileButton } from '../../../common/files/file-button.tsx'
import { groupedBy } from '../../../common/grouped-by.ts'
import { partitionName } from '../../../common/topics/partition-name.ts'
import { Checkbox, TextArea, TextField } from '../../../widgets/controls/fields.tsx'
import { PartitionBadge } from '../../../widgets/display/marks.tsx'
import { SearchList } from '../../../widgets/controls/search-list.tsx'
import { toOption } from '../../../widgets/controls/search-options.ts'
import { Select } from '../../../widgets/controls/select.tsx'
import { FailureText } from '../../../widgets/display/states.tsx'
import { type ResetForm, type ScopeKind, partitionKey } from './reset-form.ts'
import type { TargetKind, ParsedTarget } from './reset-target.ts'
import { texts } from './texts.ts'
import styles from './reset.module.css'

const resetTexts = texts.reset

interface ResetChoicesProps {
  readonly connection: string
  readonly form: ResetForm
  readonly onForm: (form: ResetForm) => void
  readonly detail: GroupDetail | undefined
  /** `form.target` is the kind of target, such as `time`. This is the result of parsing the text that the user typed for it. */
  readonly parsedTarget: ParsedTarget
}

const scopeOptions = (['all', 'topics', 'partitions'] as const satisfies readonly ScopeKind[]).map(value => ({
  value,
  label: resetTexts.scopes[value],
}))

const targetOptions = (
  ['earliest', 'latest', 'offset', 'time', 'duration', 'shift', 'offsets'] as const satisfies readonly TargetKind[]
).map(value => ({ value, label: resetTexts.targets[value] }))

/** Lets the user select the partitions to reset and their new offsets. */
export function ResetChoices({ connection, form, onForm, detail, parsedTarget }: ResetChoicesProps) {
  const pickerProps = { form, onForm, partitions: detail?.partitions ?? [] }
  return (
    <div className={styles.choices}>
      <div className={styles.choice}>
        <span className={styles.choiceName}>{resetTexts.what}</span>
        <Select
          label={resetTexts.scope}
          value={form.scope}
          options={scopeOptions}
          onChange={scope => onForm({ ...form, scope })}
        />
        <span className="muted">{describeScope(form, detail)}</span>
      </div>
      {form.scope === 'topics' && <TopicSearch connection={connection} {...pickerProps} />}
      {form.scope === 'partitions' &&
        (pickerProps.partitions.length > checkboxesMax ? (
          <PartitionSearch {...pickerProps} />
        ) : (
          <PartitionCheckboxes {...pickerProps} />
        ))}
      <div className={styles.choice}>
        <span className={styles.choiceName}>{resetTexts.to}</span>
        <Select
          label={resetTexts.target}
          placeholder={resetTexts.choose}
          value={form.target}
          options={targetOptions}
          onChange={next => onForm({ ...form, target: next })}
        />
        <TargetField form={form} onForm={onForm} parsedTarget={parsedTarget} />
        {parsedTarget.kind === 'target' && <span className="muted">{parsedTarget.words}</span>}
      </div>
      {form.target === 'offsets' && <FileField form={form} onForm={onForm} parsedTarget={parsedTarget} />}
    </div>
  )
}

function describeScope(form: ResetForm, detail: GroupDetail | undefined): string {
  if (form.scope === 'topics') return resetTexts.selected(form.topics.size)
  if (form.scope === 'partitions') return resetTexts.selected(form.partitions.size)
  if (detail === undefined) return ''
  const { abridged, asOfMs } = detail
  // The detail of a very large group is abridged: it has counts instead of all partitions.
  if (abridged !== undefined) {
    const hasBeenRead = asOfMs !== 0
    return hasBeenRead ? resetTexts.scopeSize(abridged.committedPartitions, abridged.committedTopics) : ''
  }
  const committed = detail.partitions.filter(it => it.committed !== null)
  return resetTexts.scopeSize(committed.length, new Set(committed.map(it => it.topic)).size)
}

interface ScopePickerProps {
  readonly form: ResetForm
  readonly onForm: (form: ResetForm) => void
  readonly partitions: readonly GroupPartition[]
}

/** Returns a copy of the set with the values added, or removed if `isSelected` is false. */
function withSelection<T>(set: ReadonlySet<T>, values: readonly T[], isSelected: boolean): ReadonlySet<T> {
  const next = new Set(set)
  for (const value of values) {
    if (isSelected) next.add(value)
    else next.delete(value)
  }
  return next
}

/** Up to this many partitions have a checkbox each. */
const checkboxesMax = 100

function PartitionCheckboxes({ form, onForm, partitions }: ScopePickerProps) {
  const byTopic = groupedBy(partitions, it => it.topic)
  const choose = (topicPartitions: readonly GroupPartition[], isSelected: boolean) =>
    onForm({ ...form, partitions: withSelection(form.partitions, topicPartitions.map(partitionKey), isSelected) })
  return (
    <div className={styles.list} role="group" aria-label={resetTexts.partitions}>
      {[...byTopic].map(([topic, topicPartitions]) => (
        <div key={topic} className={styles.topicRow}>
          <Checkbox
            label={<span className="mono">{topic}</span>}
            checked={topicPartitions.every(it => form.partitions.has(partitionKey(it)))}
            onChange={isSelected => choose(topicPartitions, isSelected)}
          />
          {topicPartitions.map(entry => (
            <Checkbox
              key={entry.partition}
              label={
                <>
                  <PartitionBadge partition={entry.partition} />
                  <span className="visually-hidden">{resetTexts.partitionOf(topic)}</span>
                </>
              }
              checked={form.partitions.has(partitionKey(entry))}
              onChange={isSelected => choose([entry], isSelected)}
            />
          ))}
        </div>
      ))}
    </div>
  )
}

const targetFields: Readonly<Partial<Record<TargetKind, { readonly label: string; readonly placeholder: string }>>> = {
  offset: { label: resetTexts.fields.offset, placeholder: '0' },
  time: { label: resetTexts.fields.time, placeholder: '2026-11-20 14:03' },
  duration: { label: resetTexts.fields.duration, placeholder: '15m' },
  shift: { label: resetTexts.fields.shift, placeholder: '-100' },
}

type TargetFieldProps = Omit<ResetChoicesProps, 'connection' | 'detail'>

function TargetField({ form, onForm, parsedTarget }: TargetFieldProps) {
  const kind = form.target
  const field = kind === null ? undefined : targetFields[kind]
  if (kind === null || field === undefined) return null
  return (
    <div className={styles.targetField}>
      <TextField
        label={field.label}
        hideLabel
        placeholder={field.placeholder}
        mono
        value={form.texts[kind] ?? ''}
        onChange={text => onForm({ ...form, texts: { ...form.texts, [kind]: text } })}
        error={parsedTarget.kind === 'error' ? parsedTarget.message : undefined}
      />
    </div>
  )
}

const fileBytesMax = 16_777_216

async function readTextFile(file: File): Promise<{ readonly text: string } | { readonly problem: string }> {
  if (file.size > fileBytesMax) return { problem: resetTexts.fileTooLarge(file.name) }
  try {
    return { text: decodeText(new Uint8Array(await file.arrayBuffer())).text }
  } catch (error) {
    return { problem: `${file.name}: ${(error as Error).message}` }
  }
}

function FileField({ form, onForm, parsedTarget }: TargetFieldProps) {
  const [problem, setProblem] = useState<string | null>(null)
  const setText = (text: string) => {
    setProblem(null)
    onForm({ ...form, texts: { ...form.texts, offsets: text } })
  }
  const read = async (file: File) => {
    const result = await readTextFile(file)
    setText('text' in result ? result.text : '')
    if ('problem' in result) setProblem(result.problem)
  }
  return (
    <div className={styles.file}>
      <TextArea
        label={resetTexts.lines}
        rows={5}
        placeholder={'topic,partition,offset\norders,0,1200'}
        value={form.texts.offsets ?? ''}
        onChange={setText}
        error={problem ?? (parsedTarget.kind === 'error' ? parsedTarget.message : undefined)}
        hint={resetTexts.linesHint}
      />
      <FileButton label={resetTexts.file} accept=".csv,text/csv,text/plain" onFile={file => void read(file)}>
        {resetTexts.chooseFile}
      </FileButton>
    </div>
  )
}

/** Lets the user select any of the cluster's topics. The group's own topics are listed first. */
function TopicSearch({ connection, form, onForm, partitions }: ScopePickerProps & { readonly connection: string }) {
  const list = useTopics(connection)
  const topics = list?.topics
  const options = useMemo(
    () => [...new Set([...partitions.map(it => it.topic), ...(topics ?? []).map(it => it.name)])].map(toOption),
    [partitions, topics],
  )
  return (
    <div className={styles.picker}>
      <SearchList
        label={resetTexts.topics}
        placeholder={resetTexts.findTopic}
        nothing={list === undefined ? resetTexts.loadingTopics : resetTexts.noTopic}
        options={options}
        isMultiple
        isChosen={topic => form.topics.has(topic)}
        onChoose={topic => onForm({ ...form, topics: withSelection(form.topics, [topic], !form.topics.has(topic)) })}
      />
      {list?.failure !== undefined && <FailureText failure={list.failure} />}
    </div>
  )
}

/** Lists each topic, which selects all its partitions, and below it the partitions themselves. */
function PartitionSearch({ form, onForm, partitions }: ScopePickerProps) {
  const byTopic = useMemo(() => groupedBy(partitions, it => it.topic), [partitions])
  const options = useMemo(
    () =>
      [...byTopic].flatMap(([topic, topicPartitions]) => [
        { value: topic, label: topic, hint: resetTexts.allPartitions },
        ...topicPartitions.map(it => ({ value: partitionKey(it), label: partitionName(it) })),
      ]),
    [byTopic],
  )
  // An option's value is either a topic, which stands for all its partitions, or the key of one partition.
  const listKeys = (value: string) => byTopic.get(value)?.map(partitionKey) ?? [value]
  const isChosen = (value: string) => listKeys(value).every(key => form.partitions.has(key))
  return (
    <div className={styles.picker}>
      <SearchList
        label={resetTexts.partitions}
        placeholder={resetTexts.findPartition}
        nothing={resetTexts.noPartition}
        options={options}
        isMultiple
        isChosen={isChosen}
        onChoose={value => onForm({ ...form, partitions: withSelection(form.partitions, listKeys(value), !isChosen(value)) })}
      />
    </div>
  )
}
