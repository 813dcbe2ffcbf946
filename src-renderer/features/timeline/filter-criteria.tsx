// The criteria by which the timeline of cluster events can be filtered, apart from the search text: topic, partition, group, broker,
// transactional id, kinds of events, and problems only. This file has the form that edits them, and their summary in one line.
import { X } from 'lucide-react'
import type { BrokerView } from '../../../src-main/contract/views/cluster.ts'
import type { ShownKind } from '../../../src-main/contract/views/timeline.ts'
import { useGroupNamesAndTypes } from '../../bridge/use-groups.ts'
import { useTopicSummaries } from '../../bridge/use-topics.ts'
import { texts as commonTexts } from '../../common/texts.ts'
import type { TimelineFilter } from '../../navigation/timeline-route.ts'
import { timelineKinds } from '../../common/monitoring/timeline-kinds.ts'
import { texts as axisTexts } from '../../timeline/texts.ts'
import { Button } from '../../widgets/controls/button.tsx'
import { Menu } from '../../widgets/controls/menu.tsx'
import { SearchSelect } from '../../widgets/controls/search-select.tsx'
import { texts } from './texts.ts'

const words = texts.filter

/** Updates some criteria of the filter. An undefined value removes its criterion. */
export type ChangeTimelineFilter = (part: { readonly [Name in keyof TimelineFilter]: TimelineFilter[Name] | undefined }) => void

interface CriteriaProps {
  readonly connection: string
  readonly brokers: readonly Pick<BrokerView, 'brokerId'>[]
  readonly filter: TimelineFilter
  readonly change: ChangeTimelineFilter
}

/** The form has no picker for a partition or a transactional id, so those criteria can only be removed. */
export function FilterCriteriaForm(props: CriteriaProps) {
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

/** The value of the options that mean any topic, group or broker. It cannot collide with a real name. */
const anyValue = '\u0000any'
const anyOption = (label: string): { value: string; label: string } => ({ value: anyValue, label })
const toCriterion = (value: string): string | undefined => (value === anyValue ? undefined : value)

const formatGroupName = (group: string): string => (group === '' ? commonTexts.noGroupId : group)

/** Searchable pickers for a topic, a group and a broker. Changing the topic also removes the partition criterion. */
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
        options={() => [anyOption(words.anyTopic), ...topics.map(({ name }) => ({ value: name, label: name }))]}
        onChange={name => change({ topic: toCriterion(name), partition: undefined })}
      />
      <SearchSelect
        {...searchProps}
        label={words.choice(words.group, captions.group)}
        value={group ?? anyValue}
        shown={captions.group}
        options={() => [anyOption(words.anyGroup), ...groups.map(it => ({ value: it.group, label: formatGroupName(it.group) }))]}
        onChange={id => change({ group: toCriterion(id) })}
      />
      <SearchSelect
        {...searchProps}
        label={words.choice(words.broker, captions.broker)}
        value={String(brokerId ?? anyValue)}
        shown={captions.broker}
        options={() => [
          anyOption(words.anyBroker),
          ...brokers.map(it => ({ value: String(it.brokerId), label: words.brokerId(it.brokerId) })),
        ]}
        onChange={id => change({ brokerId: id === anyValue ? undefined : Number(id) })}
      />
    </>
  )
}

/** Selects kinds of events, such as elections or rebalances. Undefined means all kinds. Unchecking the last kind also shows all. */
function KindMenu(props: {
  readonly kinds: readonly ShownKind[] | undefined
  readonly onKinds: (kinds: readonly ShownKind[] | undefined) => void
}) {
  const chosen = props.kinds ?? timelineKinds
  const toggle = (kind: ShownKind) => {
    const toggled = chosen.includes(kind) ? chosen.filter(other => other !== kind) : [...chosen, kind]
    const inMenuOrder = timelineKinds.filter(other => toggled.includes(other))
    const showsAllKinds = inMenuOrder.length === 0 || inMenuOrder.length === timelineKinds.length
    props.onKinds(showsAllKinds ? undefined : inMenuOrder)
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

/** Returns a short text for each criterion that is set. */
export function listActiveCriteria({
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
