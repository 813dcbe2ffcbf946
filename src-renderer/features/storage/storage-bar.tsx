import { useState, type SyntheticEvent } from 'react'
import * as z from 'zod/mini'
import { parseFrom } from '../../../src-main/shared/time/pasted-time.ts'
import type { PartitionStorage, SeekTarget } from '../../../src-main/contract/views/storage.ts'
import { parseWholeNumber } from '../../../src-main/shared/text/typed-number.ts'
import type { StoragePart } from '../../navigation/storage-part.ts'
import { useTimeZone } from '../../preferences/use-appearance.ts'
import { Button } from '../../widgets/controls/button.tsx'
import { TextField } from '../../widgets/controls/fields.tsx'
import { Bar } from '../../widgets/layout/layout.tsx'
import { SearchSelect } from '../../widgets/controls/search-select.tsx'
import { Segmented } from '../../widgets/controls/segmented.tsx'
import { Select } from '../../widgets/controls/select.tsx'
import { savedField, useTabState } from '../../tab-state/tab-state.ts'
import { texts } from './texts.ts'
import styles from './storage.module.css'

const words = texts.seek

export type StorageTab = keyof typeof texts.view.tabs
const tabs = (Object.keys(texts.view.tabs) as StorageTab[]).map(value => ({ value, label: texts.view.tabs[value] }))

interface StorageBarProps {
  readonly partitionCount: number
  /** The selected partition and replica. Undefined while the whole topic is shown. */
  readonly part: StoragePart | undefined
  readonly storage: PartitionStorage | undefined
  readonly tab: StorageTab
  readonly onPart: (part: StoragePart) => void
  /** Called when the user selects the whole topic. */
  readonly onAll: () => void
  readonly onTab: (tab: StorageTab) => void
  readonly onSeek: (to: SeekTarget) => void
}

/** The toolbar for selecting a replica and a tab, and for looking up a record. */
export function StorageBar({ partitionCount, part, storage, tab, onPart, onAll, onTab, onSeek }: StorageBarProps) {
  const { partitionShown, leader, follower } = texts.view
  const selectionLabel = part === undefined ? texts.topic.whole : partitionShown(part.partition)
  const listPartitionOptions = () =>
    Array.from({ length: partitionCount }, (_, index) => ({ value: String(index), label: partitionShown(index) }))
  return (
    <Bar>
      <SearchSelect
        label={texts.view.choice(selectionLabel)}
        value={String(part?.partition ?? 'all')}
        shown={selectionLabel}
        placeholder={texts.topic.heading}
        nothing={texts.view.noPartition}
        options={() => [{ value: 'all', label: texts.topic.whole }, ...listPartitionOptions()]}
        onChange={value => (value === 'all' ? onAll() : onPart({ partition: Number(value) }))}
      />
      {part !== undefined && storage !== undefined && storage.brokerId !== null && (
        <Select
          label={texts.view.broker}
          value={String(storage.brokerId)}
          options={storage.brokers.map(it => ({
            value: String(it.brokerId),
            label: (it.isLeader ? leader : follower)(it.brokerId),
          }))}
          onChange={id => onPart({ partition: part.partition, broker: Number(id) })}
        />
      )}
      <SeekForm onSeek={onSeek} />
      <Segmented label={texts.view.shown} value={tab} options={tabs} onChange={onTab} />
    </Bar>
  )
}

export const seekFormField = savedField('storage.seekForm', z.object({ kind: z.enum(['offset', 'time']), text: z.string() }), {
  kind: 'offset',
  text: '',
})

/** The form for looking up a record by offset or time. */
function SeekForm({ onSeek }: { readonly onSeek: (to: SeekTarget) => void }) {
  const [{ kind, text }, setForm] = useTabState(seekFormField)
  const [problem, setProblem] = useState<string | undefined>(undefined)
  const timeZone = useTimeZone()
  const submit = (event: SyntheticEvent) => {
    event.preventDefault()
    const parsed = kind === 'offset' ? parseOffsetInput(text) : parseTimeInput(text, timeZone)
    setProblem('problem' in parsed ? parsed.problem : undefined)
    if (!('problem' in parsed)) onSeek(parsed)
  }
  return (
    <form className={styles.seekForm} onSubmit={submit}>
      <Select
        label={words.by}
        value={kind}
        options={[
          { value: 'offset', label: words.kinds.offset },
          { value: 'time', label: words.kinds.time },
        ]}
        onChange={next => setForm({ kind: next, text })}
      />
      <TextField
        label={words[kind]}
        hideLabel
        value={text}
        onChange={next => setForm({ kind, text: next })}
        placeholder={kind === 'offset' ? words.offsetExample : words.timeExample}
        error={problem}
      />
      <Button submits>{words.explain}</Button>
    </form>
  )
}

type ParsedTarget = SeekTarget | { readonly problem: string }

function parseOffsetInput(text: string): ParsedTarget {
  const { value: offset, ambiguity } = parseWholeNumber(text)
  return offset === undefined ? { problem: ambiguity ?? words.badOffset } : { offset }
}

function parseTimeInput(text: string, timeZone: string): ParsedTarget {
  const parsed = parseFrom(text, { timeZone, nowMs: Date.now() })
  return 'problem' in parsed ? { problem: parsed.problem } : { timestampMs: parsed.timestampMs }
}
