import type { CSSProperties } from 'react'
import { partitionColour } from '../../../widgets/display/marks.tsx'
import styles from './replica-layout.module.css'
import { texts } from '../texts.ts'

const words = texts.create

/** The most replicas to draw per broker. The totals still count all of them. */
const shownMax = 24

interface Replica {
  readonly partition: number
  readonly isLeader: boolean
}

/** Shows a new topic's planned replicas, grouped by broker. */
export function ReplicaLayout({ replicas }: { readonly replicas: readonly (readonly number[])[] | null }) {
  return (
    <section aria-label={words.layout} className={styles.layout}>
      <h3 className="muted">{words.layout}</h3>
      <div className={styles.brokers} tabIndex={-1}>
        {replicas === null && <p className="muted">{words.layoutPending}</p>}
        {byBroker(replicas ?? []).map(([brokerId, held]) => (
          <Broker key={brokerId} brokerId={brokerId} held={held} />
        ))}
      </div>
    </section>
  )
}

const Broker = ({ brokerId, held }: { readonly brokerId: number; readonly held: readonly Replica[] }) => (
  <div className={styles.broker}>
    <span className="muted">{words.brokerSummary(brokerId, held.filter(it => it.isLeader).length, held.length)}</span>
    <div>
      {held.slice(0, shownMax).map(({ partition, isLeader }) => (
        <i
          key={partition}
          data-leader={isLeader}
          title={words.replicaOf(partition, isLeader)}
          style={{ '--colour': partitionColour(partition) } as CSSProperties}
        >
          {partition}
        </i>
      ))}
      {held.length > shownMax && <span className="muted">{texts.loss.more(held.length - shownMax)}</span>}
    </div>
  </div>
)

function byBroker(replicas: readonly (readonly number[])[]): [number, Replica[]][] {
  const brokers = new Map<number, Replica[]>()
  for (const [partition, ids] of replicas.entries())
    for (const id of ids) {
      const held = brokers.get(id) ?? []
      brokers.set(id, held)
      held.push({ partition, isLeader: id === ids[0] })
    }
  return [...brokers].sort(([a], [b]) => a - b)
}
