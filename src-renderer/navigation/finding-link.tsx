import { ChevronRight } from 'lucide-react'
import type { Subject } from '../../src-main/contract/views/findings.ts'
import { Button } from '../widgets/controls/button.tsx'
import { PageLink } from './page-link.tsx'
import type { Route } from './pages.ts'
import { pageTitle } from './route.ts'
import { openPage } from './tabs.ts'

/** Returns the page for the subject of a finding. A finding is a problem or hint that monitoring reports, such as a stuck group. */
export function routeOfSubject(connection: string, about: Subject): Route {
  switch (about.kind) {
    case 'cluster':
      return { kind: 'overview', connection }
    case 'topic':
      return { kind: 'topic', connection, topic: about.topic, view: 'partitions' }
    case 'group':
      return { kind: 'group', connection, group: about.group }
    case 'connector':
      return { kind: 'connector', connection, connector: about.connector, view: 'tasks' }
    case 'clients':
      return { kind: 'findings', connection, clients: about.keys }
    default:
      // Every other kind of subject has a page of the same name.
      return { kind: about.kind, connection }
  }
}

interface FindingLinkProps {
  readonly connection: string
  readonly about: Subject
  /** Renders a button, for the finding in a headline. Findings in lists get a plain link. */
  readonly isButton?: boolean
}

/** Links to the subject of a finding, for example `Open billing`. */
export function FindingLink({ connection, about, isButton = false }: FindingLinkProps) {
  const route = routeOfSubject(connection, about)
  const label = `Open ${pageTitle(route)}`
  if (!isButton) return <PageLink route={route}>{label}</PageLink>
  return (
    <Button title={label} onClick={() => openPage(route)}>
      <span className="cut" style={{ maxWidth: '16em' }}>
        {label}
      </span>
      <ChevronRight size={14} aria-hidden />
    </Button>
  )
}
