import type { ReactNode } from 'react'
import type { WaitingGroup } from '../../../../src-main/contract/views/findings.ts'
import { useTabRange } from '../../../common/time/shown-range.ts'
import { PageLink } from '../../../navigation/page-link.tsx'
import { withRange } from '../../../navigation/route-range.ts'
import { texts } from '../texts.ts'
import styles from './lag.module.css'

interface GroupLinkProps {
  readonly connection: string
  readonly group: string
  readonly children: ReactNode
}

/** Opens the group's page at the same time range. */
export function GroupLink({ connection, group, children }: GroupLinkProps) {
  const [tabRange] = useTabRange()
  return <PageLink route={withRange({ kind: 'group', connection, group }, tabRange)}>{children}</PageLink>
}

/** Names the group upstream only if a fact links the two. */
export const WaitingNote = ({ wait: { upstream, verdict } }: { readonly wait: WaitingGroup }) => (
  <span className={`cut ${styles.waiting}`} title={`${verdict.main} ${verdict.rest}`}>
    {upstream?.isLinked ? texts.lagPage.waitingFor(upstream.group) : texts.lagPage.waitingForInput}
  </span>
)
