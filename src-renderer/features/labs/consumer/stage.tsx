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

/**
 * The consumer lab's picture of a group. Members are cards, and partitions are chips that move onto the card of their member. Unassigned
 * partitions lie on a shelf below the cards. `item` is the latest state of the group, in which each member is identified by a number.
 */
export function GroupStage({
  item,
  protocol,
}: {
  readonly item: ConsumerLabItem
  readonly protocol: ConsumerLabInput['protocol']
}) {
  const [box, widthPx] = useWidth()
  const partitionCount = item.partitions.length
  // Ten updates arrive per second, but few of them change the layout.
  const membersKey = JSON.stringify(item.members.map(({ member, state, partitions }) => [member, state, partitions]))
  // oxlint-disable-next-line react-hooks/exhaustive-deps -- `membersKey` represents the members
  const layout = useMemo(() => layoutGroupStage(item.members, partitionCount, widthPx), [membersKey, partitionCount, widthPx])
  const { free: addButtonPosition, shelved: unassignedCount } = layout
  const membersByPartition = new Map(
    item.members
      .filter(isConsuming)
      .flatMap(({ member, partitions }) => partitions.map(partition => [partition, member] as const)),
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
              style={{ ...translateTo(addButtonPosition), width: layout.cardWidthPx, height: layout.cardHeightPx }}
              aria-label={texts.add}
              onClick={() => sendAction({ kind: 'add' })}
            >
              <Plus aria-hidden />
              {layout.isWide && texts.add}
            </button>
          )}
          <div className={styles.shelf} style={{ top: layout.shelfY, height: layout.chipPx }}>
            {unassignedCount > 0 && texts.unread}
          </div>
          {layout.chips.map((position, partition) => (
            <Chip
              // oxlint-disable-next-line react/no-array-index-key -- the index is the partition
              key={partition}
              partition={partition}
              x={position.x}
              y={position.y}
              sizePx={layout.chipPx}
              member={membersByPartition.get(partition)}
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
  /** Undefined if no member is consuming the partition. */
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
  /** A wide card has a button for each action, and a narrow one has a menu instead. */
  readonly isWide: boolean
}

const translateTo = ({ x, y }: Point): CSSProperties => ({ transform: `translate(${x}px, ${y}px)` })

const MemberCard = memo((props: MemberCardProps) => {
  const { member, state, text, generation, partitions, isWide } = props
  const name = labMemberName(member)
  const actions = listActions(state, props.isSlow)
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
        <Menu entries={actions.map(kind => toMenuEntry(kind, member))}>
          <button type="button" className={styles.cardHead} aria-label={texts.actionsOf(member)} title={text}>
            <strong>{name}</strong>
            {state !== 'running' && <span className={styles.state}>{state}</span>}
          </button>
        </Menu>
      )}
      {isWide && (
        <div className={styles.actions}>
          {actions.map(kind => {
            const [label, hint] = texts.actions[kind]
            return (
              <Button key={kind} tone="quiet" title={hint} onClick={() => sendAction({ kind, member })}>
                {label}
              </Button>
            )
          })}
        </div>
      )}
    </section>
  )
})

type Action = keyof typeof texts.actions

function toMenuEntry(kind: Action, member: number): MenuEntry {
  const [label, hint] = texts.actions[kind]
  return { label, hint, run: () => sendAction({ kind, member }) }
}

function listActions(state: LabMemberState, isSlow: boolean): readonly Action[] {
  if (state === 'stopping') return []
  if (state === 'killed' || state === 'stopped') return ['start']
  return [state === 'paused' ? 'resume' : 'pause', isSlow ? 'fast' : 'slow', 'stop', 'kill']
}

/** Sends an action to the running lab, whose next update shows the effect. A failure means that the lab has ended, which the page shows. */
function sendAction(action: InputOf<'labs.consumerAct'>): void {
  bridge.call('labs.consumerAct', action).catch(() => undefined)
}
