import { ChevronLeft, ChevronRight, History } from 'lucide-react'
import type { MetadataItem, MetadataSection, MetadataState } from '../../../src-main/contract/views/metadata.ts'
import { useTimeZone } from '../../preferences/use-appearance.ts'
import { Button, IconButton } from '../../widgets/button.tsx'
import { TextField } from '../../widgets/fields.tsx'
import { formatCount } from '../../widgets/format.ts'
import { Card, Facts, Grow } from '../../widgets/layout.tsx'
import { EmptyState } from '../../widgets/states.tsx'
import { formatTime } from '../../widgets/time.ts'
import styles from './metadata.module.css'
import { texts } from './texts.ts'

interface StateProps {
  readonly state: MetadataState
  readonly isNow: boolean
  readonly find: string
  readonly onFind: (text: string) => void
  readonly onTravel: (before: number | null) => void
  readonly onSubject: (subject: string) => void
}

/** The state at the offset of the slider, as a tree. */
export function StateCard(props: StateProps) {
  const { state, isNow, onTravel } = props
  const timeZone = useTimeZone()
  return (
    <Card
      title={texts.state.title}
      aside={
        <>
          <span className="muted cut">{isNow ? texts.state.now : texts.state.after(state.offset - 1)}</span>
          {!isNow && state.atMs !== null && <span className="faint cut">{formatTime(state.atMs, timeZone)}</span>}
          <Grow />
          <Button disabled={isNow} onClick={() => onTravel(null)}>
            {texts.state.backToNow}
          </Button>
        </>
      }
    >
      <div className={styles.tools}>
        <OffsetSlider state={state} onTravel={onTravel} />
        <TextField
          label={texts.state.find}
          hideLabel
          placeholder={`${texts.state.find}…`}
          value={props.find}
          onChange={props.onFind}
        />
      </div>
      <div className={styles.sections}>
        {state.sections.every(it => it.found === 0) && <EmptyState title={texts.state.nothingFound(props.find)} />}
        {state.sections
          .filter(section => (section.found ?? section.count) > 0)
          .map(section => (
            <Section key={section.kind} section={section} changed={state.changed} {...props} />
          ))}
      </div>
    </Card>
  )
}

function OffsetSlider({ state, onTravel }: Pick<StateProps, 'state' | 'onTravel'>) {
  const { startOffset, offset, endOffset, earlierOffset = offset - 1, laterOffset = offset + 1 } = state
  const travel = (to: number) => onTravel(to >= endOffset ? null : to)
  return (
    <div className={styles.slider}>
      <IconButton
        label={texts.state.earlier}
        disabled={earlierOffset === null}
        onClick={() => travel(earlierOffset ?? startOffset)}
      >
        <ChevronLeft aria-hidden />
      </IconButton>
      <input
        type="range"
        aria-label={texts.state.slider}
        title={texts.state.slider}
        min={startOffset}
        max={endOffset}
        value={offset}
        onChange={event => travel(Number(event.target.value))}
      />
      <IconButton label={texts.state.later} disabled={offset >= endOffset} onClick={() => travel(laterOffset ?? endOffset)}>
        <ChevronRight aria-hidden />
      </IconButton>
    </div>
  )
}

type SectionProps = Pick<StateProps, 'find' | 'onSubject'> & {
  readonly section: MetadataSection
  readonly changed: readonly string[]
}

const openAtFirst: readonly MetadataSection['kind'][] = ['brokers', 'topics']

function Section({ section, changed, find, onSubject }: SectionProps) {
  const { kind, count, items, found = count } = section
  const hidden = found - items.length
  const isOpen = openAtFirst.includes(kind) || find !== '' || items.some(it => changed.includes(it.subject))
  return (
    <details open={isOpen} className={styles.section}>
      <summary>
        {texts.state.sections[kind]}{' '}
        <span className="faint">{find === '' ? formatCount(count) : texts.state.foundOf(found, count)}</span>
      </summary>
      {items.map(item => (
        <Item key={item.subject} item={item} isChanged={changed.includes(item.subject)} onSubject={onSubject} />
      ))}
      {hidden > 0 && <p className="faint">{texts.state.more(hidden, find !== '')}</p>}
    </details>
  )
}

function Item(props: {
  readonly item: MetadataItem
  readonly isChanged: boolean
  readonly onSubject: (subject: string) => void
}) {
  const { item, isChanged, onSubject } = props
  return (
    <div className={styles.item} data-changed={isChanged}>
      <details {...(isChanged ? { open: true } : {})}>
        <summary>
          <span className="mono cut">{item.name}</span>
        </summary>
        <Facts facts={item.facts} />
      </details>
      <IconButton label={texts.state.history(item.name)} onClick={() => onSubject(item.subject)}>
        <History aria-hidden />
      </IconButton>
    </div>
  )
}
