import { useEffect, useState } from 'react'
import { ChevronDown, X } from 'lucide-react'
import { Popover } from 'radix-ui'
import type { BrokerView } from '../../../src-main/contract/views/cluster.ts'
import type { ShownKind } from '../../../src-main/contract/views/timeline.ts'
import { useGroupNamesAndTypes } from '../../bridge/use-groups.ts'
import { useLatestValue } from '../../bridge/use-latest-value.ts'
import { useTopicSummaries } from '../../bridge/use-topics.ts'
import { texts as commonTexts } from '../../common/texts.ts'
import { omitUndefined, type TimelineFilter } from '../../navigation/timeline-route.ts'
import { timelineKinds } from '../../common/monitoring/timeline-kinds.ts'
import { texts as axisTexts } from '../../timeline/texts.ts'
import { Button } from '../../widgets/controls/button.tsx'
import { classes } from '../../widgets/classes.ts'
import { TextField } from '../../widgets/controls/fields.tsx'
import { Menu } from '../../widgets/controls/menu.tsx'
import { SearchSelect } from '../../widgets/controls/search-select.tsx'
import { useDebounced } from '../../widgets/use-debounced.ts'
import { texts } from './texts.ts'
import controls from '../../widgets/controls/controls.module.css'
import styles from './filter-bar.module.css'

const words = texts.filter

export interface FilterProps {
  readonly connection: string
  readonly brokers: readonly Pick<BrokerView, 'brokerId'>[]
  readonly filter: TimelineFilter
  readonly onFilter: (filter: TimelineFilter) => void
}

/** The value of the options that mean any topic, group or broker. It cannot collide with a real name. */
const anyValue = '\u0000any'

/** Updates some criteria of the filter. An undefined value removes its criterion. */
type ChangeFilter = (part: { readonly [Name in keyof TimelineFilter]: TimelineFilter[Name] | undefined }) => void

/** The filter above the timeline of cluster events: a search field, and a popover with the other criteria. It is stored in the URL. */
export function FilterBar({ connection, brokers, filter, onFilter }: FilterProps) {
  const change: ChangeFilter = part => onFilter(omitUndefined({ ...filter, ...part }))
  const summary = listActiveCriteria(filter).join(', ')
  return (
    <div className={styles.filters} role="group" aria-label={words.name}>
      <TextFilter text={filter.text ?? ''} onText={text => change({ text: text === '' ? undefined : text })} />
      <Popover.Root>
        <Popover.Trigger asChild>
          <Button className={styles.summary} isPressed={summary !== ''} title={summary || words.choose}>
            <span className="cut">{summary || words.everything}</span>
            <ChevronDown aria-hidden />
          </Button>
        </Popover.Trigger>
        <Popover.Portal>
          <Popover.Content
            className={classes(controls.popup, styles.choices)}
            aria-label={words.choose}
            align="start"
            sideOffset={4}
          >
            <CriteriaForm connection={connection} brokers={brokers} filter={filter} change={change} />
          </Popover.Content>
        </Popover.Portal>
      </Popover.Root>
    </div>
  )
}

/** Lists a filter's active criteria, apart from its search text. */
function listActiveCriteria({
  topic,
  partition,
  group,
  brokerId,
  transactionalId,
  kinds,
  onlyProblems,
}: TimelineFilter): readonly string[] {
  return [
    topic,
    partition === undefined ? undefined : words.partition(partition),
    group === undefined ? undefined : formatGroupName(group),
    brokerId === undefined ? undefined : words.brokerId(brokerId),
    transactionalId,
    kinds?.map(kind => axisTexts.kinds[kind]).join(', '),
    onlyProblems === true ? words.problems : undefined,
  ].filter(choice => choice !== undefined)
}

/** The content of the popover. It has no picker for a partition or a transactional id, so those criteria can only be removed. */
function CriteriaForm(props: CriteriaProps) {
  const { filter, change } = props
  const { partition, transactionalId, onlyProblems, kinds } = filter
  return (
    <>
      <ResourcePickers {...props} />
      <KindMenu kinds={kinds} onKinds={next => change({ kinds: next })} />
      <Button
        isPressed={onlyProblems === true}
        onClick={() => change({ onlyProblems: onlyProblems === true ? undefined : true })}
      >
        {words.problems}
      </Button>
      {partition !== undefined && (
        <RemovableCriterion what={words.partition(partition)} onRemove={() => change({ partition: undefined })} />
      )}
      {transactionalId !== undefined && (
        <RemovableCriterion what={words.transaction(transactionalId)} onRemove={() => change({ transactionalId: undefined })} />
      )}
    </>
  )
}

type CriteriaProps = Pick<FilterProps, 'connection' | 'brokers' | 'filter'> & { readonly change: ChangeFilter }

/** Searchable pickers for a topic, a group and a broker. */
function ResourcePickers({ connection, brokers, filter, change }: CriteriaProps) {
  const { topic, group, brokerId } = filter
  const topics = useTopicSummaries(connection) ?? []
  const groups = useGroupNamesAndTypes(connection) ?? []
  const searchProps = { placeholder: words.search, nothing: words.nothing }
  const captions = {
    topic: topic ?? words.anyTopic,
    group: group === undefined ? words.anyGroup : formatGroupName(group),
    broker: brokerId === undefined ? words.anyBroker : words.brokerId(brokerId),
  }
  return (
    <>
      <SearchSelect
        {...searchProps}
        label={words.choice(words.topic, captions.topic)}
        value={topic ?? anyValue}
        shown={captions.topic}
        options={() => buildOptions(words.anyTopic, topics, ({ name }) => [name, name])}
        onChange={name => change({ topic: toCriterion(name), partition: undefined })}
      />
      <SearchSelect
        {...searchProps}
        label={words.choice(words.group, captions.group)}
        value={group ?? anyValue}
        shown={captions.group}
        options={() => buildOptions(words.anyGroup, groups, ({ group: id }) => [id, formatGroupName(id)])}
        onChange={id => change({ group: toCriterion(id) })}
      />
      <SearchSelect
        {...searchProps}
        label={words.choice(words.broker, captions.broker)}
        value={String(brokerId ?? anyValue)}
        shown={captions.broker}
        options={() => buildOptions(words.anyBroker, brokers, ({ brokerId: id }) => [String(id), words.brokerId(id)])}
        onChange={id => change({ brokerId: id === anyValue ? undefined : Number(id) })}
      />
    </>
  )
}

const toCriterion = (value: string): string | undefined => (value === anyValue ? undefined : value)
const formatGroupName = (group: string): string => (group === '' ? commonTexts.noGroupId : group)

const buildOptions = <T,>(anyLabel: string, all: readonly T[], optionOf: (one: T) => readonly [value: string, label: string]) => [
  { value: anyValue, label: anyLabel },
  ...all.map(one => {
    const [value, label] = optionOf(one)
    return { value, label }
  }),
]

const debounceMs = 250

/** Debounces the input, so that the URL doesn't change with every keystroke. */
function TextFilter({ text, onText }: { readonly text: string; readonly onText: (text: string) => void }) {
  const [typed, setTyped] = useState(text)
  // Null while the user is still typing.
  const debouncedText = useDebounced(typed, debounceMs)
  useEffect(() => setTyped(text), [text])
  const latest = useLatestValue({ text, onText })
  // Only typing updates the filter. A change of `text` comes from the URL.
  useEffect(() => {
    if (debouncedText !== null && debouncedText !== latest.current.text) latest.current.onText(debouncedText)
  }, [debouncedText, latest])
  return (
    <div className={styles.filterText}>
      <TextField
        label={words.text}
        hideLabel
        type="search"
        maxLength={249}
        placeholder={words.textPlaceholder}
        value={typed}
        onChange={setTyped}
        onKeyDown={event => event.key === 'Escape' && setTyped('')}
      />
    </div>
  )
}

/** Selects the kinds of events, such as elections or rebalances. Undefined means all kinds, and so does unchecking the last one. */
function KindMenu(props: {
  readonly kinds: readonly ShownKind[] | undefined
  readonly onKinds: (kinds: readonly ShownKind[] | undefined) => void
}) {
  const chosen = props.kinds ?? timelineKinds
  const toggle = (kind: ShownKind) => {
    const next = timelineKinds.filter(other => (other === kind ? !chosen.includes(other) : chosen.includes(other)))
    props.onKinds(next.length === 0 || next.length === timelineKinds.length ? undefined : next)
  }
  return (
    <Menu
      entries={timelineKinds.map(kind => ({
        kind: 'check',
        label: axisTexts.kinds[kind],
        checked: chosen.includes(kind),
        run: () => toggle(kind),
      }))}
    >
      <Button title={words.kinds}>{props.kinds === undefined ? words.allKinds : words.someKinds(chosen.length)}</Button>
    </Menu>
  )
}

const RemovableCriterion = ({ what, onRemove }: { readonly what: string; readonly onRemove: () => void }) => (
  <Button isPressed aria-label={words.remove(what)} title={what} onClick={onRemove}>
    <span className="cut">{what}</span>
    <X aria-hidden />
  </Button>
)
