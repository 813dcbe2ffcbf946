import { Plus } from 'lucide-react'
import { memo, useMemo, type CSSProperties } from 'react'
import type { InputOf } from '../../../../src-main/contract/contract.ts'
import { labMembersMax } from '../../../../src-main/contract/limits.ts'
import type { ConsumerLabItem, LabMemberState, LabMemberView } from '../../../../src-main/contract/views/lab-consumer.ts'
import { bridge } from '../../../bridge/bridge.ts'
import { useWidth } from '../../../widgets/layout/use-width.ts'
import { Button } from '../../../widgets/controls/button.tsx'
import { Menu, type MenuEntry } from '../../../widgets/controls/menu.tsx'
import { memberColour, layoutGroupStage, type Point } from './stage-layout.ts'
import styles from './stage.module.css'
import { labMemberName, describeMemberState, texts } from './texts.ts'
import type { ConsumerLabInput } from './use-lab-run.ts'

/** Shows members as cards, and partitions as chips that move to the member that consumes them. */
export function GroupStage({
  item,
  protocol,
}: {
  readonly item: ConsumerLabItem
  readonly protocol: ConsumerLabInput['protocol']
}) {
  const [box, widthPx] = useWidth()
  const partitions = item.partitions.length
  // Ten items arrive per second, but few of them change the layout.
  const membersKey = JSON.stringify(item.members.map(({ member, state, partitions: own }) => [member, state, own]))
  // oxlint-disable-next-line react-hooks/exhaustive-deps -- `membersKey` represents the members
  const layout = useMemo(() => layoutGroupStage(item.members, partitions, widthPx), [membersKey, partitions, widthPx])
  const consumers = new Map(
    item.members.filter(isConsuming).flatMap(({ member, partitions: own }) => own.map(one => [one, member] as const)),
  )
  return (
    <div ref={box} className={styles.stage} style={{ height: layout.heightPx }} role="group" aria-label={texts.group}>
      {widthPx > 0 && (
        <>
          {item.members.map((member, index) => (
            <MemberCard
              key={member.member}
              member={member.member}
              state={member.state}
              isSlow={member.isSlow}
              text={describeMemberState(member, item.atMs)}
              generation={member.generation < 0 ? '' : texts.generation[protocol](member.generation)}
              partitions={member.partitions.join(', ')}
              position={layout.cards[index] as Point}
              widthPx={layout.cardWidthPx}
              heightPx={layout.cardHeightPx}
              isWide={layout.isWide}
            />
          ))}
          {item.members.length < labMembersMax && (
            <button
              type="button"
              className={styles.add}
              style={{ ...translateTo(layout.free), width: layout.cardWidthPx, height: layout.cardHeightPx }}
              aria-label={texts.add}
              onClick={() => act({ kind: 'add' })}
            >
              <Plus aria-hidden />
              {layout.isWide && texts.add}
            </button>
          )}
          <div className={styles.shelf} style={{ top: layout.shelfY, height: layout.chipPx }}>
            {layout.shelved > 0 && texts.unread}
          </div>
          {layout.chips.map((position, partition) => (
            <Chip
              // oxlint-disable-next-line react/no-array-index-key -- the index is the partition
              key={partition}
              partition={partition}
              x={position.x}
              y={position.y}
              sizePx={layout.chipPx}
              member={consumers.get(partition)}
            />
          ))}
        </>
      )}
    </div>
  )
}

const isConsuming = ({ state }: LabMemberView): boolean => state === 'running' || state === 'stopping' || state === 'paused'

interface ChipProps {
  readonly partition: number
  readonly x: number
  readonly y: number
  readonly sizePx: number
  readonly member: number | undefined
}

/** Hidden from screen readers, because each card's label lists its partitions. */
const Chip = memo(({ partition, x, y, sizePx, member }: ChipProps) => (
  <span
    className={styles.chip}
    data-read={member !== undefined}
    style={
      {
        '--size': `${sizePx}px`,
        ...translateTo({ x, y }),
        ...(member === undefined ? {} : { '--member': memberColour(member) }),
      } as CSSProperties
    }
    aria-hidden
  >
    {partition}
  </span>
))

interface MemberCardProps {
  readonly member: number
  readonly state: LabMemberState
  readonly isSlow: boolean
  readonly text: string
  readonly generation: string
  readonly partitions: string
  readonly position: Point
  readonly widthPx: number
  readonly heightPx: number
  readonly isWide: boolean
}

const translateTo = ({ x, y }: Point): CSSProperties => ({ transform: `translate(${x}px, ${y}px)` })

const MemberCard = memo((props: MemberCardProps) => {
  const { member, state, text, generation, partitions, isWide } = props
  const name = labMemberName(member)
  const actions = actionsFor(state, props.isSlow)
  const bounds: CSSProperties = { ...translateTo(props.position), width: props.widthPx, height: props.heightPx }
  return (
    <section
      className={styles.card}
      data-state={state}
      style={{ ...bounds, '--member': memberColour(member) } as CSSProperties}
      aria-label={`${name}: ${text}${partitions === '' ? '' : `, ${texts.partitions.toLowerCase()} ${partitions}`}`}
    >
      {isWide ? (
        <div className={styles.cardHead}>
          <strong>{name}</strong>
          <span className={styles.state} title={text}>
            {text}
          </span>
          {state === 'running' && <span className={styles.generation}>{generation}</span>}
        </div>
      ) : (
        <Menu entries={actions.map(kind => menuEntry(kind, member))}>
          <button type="button" className={styles.cardHead} aria-label={texts.actionsOf(member)} title={text}>
            <strong>{name}</strong>
            {state !== 'running' && <span className={styles.state}>{state}</span>}
          </button>
        </Menu>
      )}
      {isWide && (
        <div className={styles.actions}>
          {actions.map(kind => (
            <Button key={kind} tone="quiet" title={texts.actions[kind][1]} onClick={() => act({ kind, member })}>
              {texts.actions[kind][0]}
            </Button>
          ))}
        </div>
      )}
    </section>
  )
})

type Action = keyof typeof texts.actions

const menuEntry = (kind: Action, member: number): MenuEntry => ({
  label: texts.actions[kind][0],
  hint: texts.actions[kind][1],
  run: () => act({ kind, member }),
})

function actionsFor(state: LabMemberState, isSlow: boolean): readonly Action[] {
  if (state === 'stopping') return []
  if (state === 'killed' || state === 'stopped') return ['start']
  return [state === 'paused' ? 'resume' : 'pause', isSlow ? 'fast' : 'slow', 'stop', 'kill']
}

/** The effect arrives through the run's stream. A failed call means that the run has ended, which the page already shows. */
function act(action: InputOf<'labs.consumerAct'>): void {
  bridge.call('labs.consumerAct', action).catch(() => undefined)
}
