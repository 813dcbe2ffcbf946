import type { ReactNode } from 'react'
import { ChevronLeft } from 'lucide-react'
import { type SubjectTopic, topicOfSubject } from '../../../src-main/contract/subject-topics.ts'
import { useTopicSummaries } from '../../bridge/use-topics.ts'
import { openPage } from '../../navigation/tabs.ts'
import { Button } from '../../widgets/button.tsx'
import { Title } from '../../widgets/layout.tsx'
import { texts } from './texts.ts'
import styles from './subject.module.css'

interface SubjectHeadProps {
  readonly connection: string
  readonly subject: string
  readonly facts: ReactNode
  /** The controls at the end of the line. */
  readonly children: ReactNode
}

/** The first line of the page of a subject. */
export const SubjectHead = ({ connection, subject, facts, children }: SubjectHeadProps) => (
  <div className={styles.head}>
    <div className={styles.name}>
      <Button tone="quiet" onClick={() => openPage({ kind: 'schemas', connection })}>
        <ChevronLeft aria-hidden />
        {texts.subject.all}
      </Button>
      <Title>{subject}</Title>
      <span className="muted cut">{facts}</span>
    </div>
    <div className={styles.actions}>{children}</div>
  </div>
)

/** The topic that the name of a subject points to, if the cluster has it. */
export function useSubjectTopic(connection: string, subject: string): SubjectTopic | undefined {
  const topics = useTopicSummaries(connection)
  return topicOfSubject(subject, name => topics?.some(topic => topic.name === name) === true)
}
