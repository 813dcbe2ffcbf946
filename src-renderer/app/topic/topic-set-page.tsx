import { useStream } from '../../bridge/use-stream.ts'
import { TopicSetPicker } from '../../features/messages/topic-set/topic-set-picker.tsx'
import { formatTopicSetTitle, type TopicSetRoute } from '../../navigation/topic-set.ts'
import { Page, Title } from '../../widgets/layout/layout.tsx'
import { TopicMessages } from './topic-messages.tsx'
import styles from './topic-page.module.css'

export function TopicSetPage(route: TopicSetRoute) {
  const title = formatTopicSetTitle(route.topics)
  return (
    <Page label={title}>
      <div className={styles.head}>
        <Title>{title}</Title>
        <TopicSetPicker {...route} />
      </div>
      <ScanCache connection={route.connection} />
      <TopicMessages route={route} />
    </Page>
  )
}

/** It is rendered before the list, so that its stream opens before the list's first scan. */
function ScanCache({ connection }: Pick<TopicSetRoute, 'connection'>) {
  useStream('topicSet.cacheScans', { connection }, () => undefined)
  return null
}
