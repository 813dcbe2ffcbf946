import { memo, useMemo } from 'react'
import type { CSSProperties } from 'react'
import { Plus } from 'lucide-react'
import { labMembersMax } from '../../../../src-main/contract/lab-choices.ts'
import type { ConsumerLabItem, LabMemberView } from '../../../../src-main/contract/views/lab-consumer.ts'
import { useWidth } from '../../../widgets/use-width.ts'
import { act } from './act.ts'
import styles from './consumer-lab.module.css'
import { memberColour } from './member-colour.ts'
import { MemberCard, placed } from './member-card.tsx'
import { stageLayout } from './stage-layout.ts'
import type { Spot } from './stage-layout.ts'
import { stateText, texts } from './texts.ts'
import type { LabSettings } from './use-lab-run.ts'

/** Members as cards, and partitions as chips that move to the member that reads them. */
export function Stage({ item, protocol }: { readonly item: ConsumerLabItem; readonly protocol: LabSettings['protocol'] }) {
  const [box, widthPx] = useWidth()
  const partitions = item.partitions.length
  // There are ten items per second, and few of them change the layout.
  const seen = JSON.stringify(item.members.map(({ member, state, partitions: own }) => [member, state, own]))
  // oxlint-disable-next-line react-hooks/exhaustive-deps -- `seen` stands for the members
  const layout = useMemo(() => stageLayout(item.members, partitions, widthPx), [seen, partitions, widthPx])
  const readers = new Map(
    item.members.filter(isReading).flatMap(({ member, partitions: own }) => own.map(one => [one, member] as const)),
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
              text={stateText(member, item.atMs)}
              generation={member.generation < 0 ? '' : texts.generation[protocol](member.generation)}
              partitions={member.partitions.join(', ')}
              spot={layout.cards[index] as Spot}
              widthPx={layout.cardWidthPx}
              heightPx={layout.cardHeightPx}
              isRoomy={layout.isRoomy}
            />
          ))}
          {item.members.length < labMembersMax && (
            <button
              type="button"
              className={styles.add}
              style={{ ...placed(layout.free), width: layout.cardWidthPx, height: layout.cardHeightPx }}
              aria-label={texts.add}
              onClick={() => act({ kind: 'add' })}
            >
              <Plus aria-hidden />
              {layout.isRoomy && texts.add}
            </button>
          )}
          <div className={styles.shelf} style={{ top: layout.shelfY, height: layout.chipPx }}>
            {layout.shelved > 0 && texts.unread}
          </div>
          {layout.chips.map((spot, partition) => (
            <Chip
              // oxlint-disable-next-line react/no-array-index-key -- the index is the partition
              key={partition}
              partition={partition}
              x={spot.x}
              y={spot.y}
              sizePx={layout.chipPx}
              member={readers.get(partition)}
            />
          ))}
        </>
      )}
    </div>
  )
}

const isReading = ({ state }: LabMemberView): boolean => state === 'running' || state === 'stopping' || state === 'paused'

interface ChipProps {
  readonly partition: number
  readonly x: number
  readonly y: number
  readonly sizePx: number
  readonly member: number | undefined
}

/** Hidden from screen readers, because the label of each card contains its partitions. */
const Chip = memo(({ partition, x, y, sizePx, member }: ChipProps) => (
  <span
    className={styles.chip}
    data-read={member !== undefined}
    style={
      {
        '--size': `${sizePx}px`,
        ...placed({ x, y }),
        ...(member === undefined ? {} : { '--member': memberColour(member) }),
      } as CSSProperties
    }
    aria-hidden
  >
    {partition}
  </span>
))
