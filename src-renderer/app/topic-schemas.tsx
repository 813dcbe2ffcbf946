import { topicOfSubject } from '../../src-main/contract/subject-topics.ts'
import { useCall } from '../bridge/use-call.ts'
import { useConnection } from '../common/connections.ts'
import { PageLink } from '../navigation/page-link.tsx'
import { texts } from './texts.ts'

const words = texts.topic
/** A topic with records of many types has a subject for each: the list of all subjects has the rest. */
const shownMax = 2

/** The subjects that producers of a topic use, as far as their names say so. */
export function TopicSubjects({ connection, topic }: { readonly connection: string; readonly topic: string }) {
  const hasRegistry = (useConnection(connection)?.registry ?? null) !== null
  const subjects = useCall('registry.subjects', hasRegistry ? { connection } : null).data
  const own = (subjects ?? []).filter(subject => topicOfSubject(subject, name => name === topic) !== undefined)
  if (!subjects || (own.length === 0 && topic.startsWith('_'))) return null
  if (own.length === 0)
    return (
      <PageLink route={{ kind: 'subject', connection, subject: `${topic}-value` }} title={words.addSchemaHint}>
        {words.addSchema}
      </PageLink>
    )
  return (
    <span className="cut">
      <span className="muted">{words.schemas} </span>
      {own.slice(0, shownMax).map((subject, index) => (
        <span key={subject}>
          {index > 0 && ', '}
          <PageLink route={{ kind: 'subject', connection, subject }}>{subject}</PageLink>
        </span>
      ))}
      {own.length > shownMax && (
        <>
          {', '}
          <PageLink route={{ kind: 'schemas', connection }}>{words.moreSchemas(own.length - shownMax)}</PageLink>
        </>
      )}
    </span>
  )
}
