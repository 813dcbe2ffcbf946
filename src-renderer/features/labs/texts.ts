/** UI text for the lab list. Each lab has its own text file. */
export const texts = {
  title: 'Labs',
  all: 'All labs',
  what: 'See how Kafka works by experimenting. Labs run on a separate, temporary cluster.',
  explore: 'Look inside',
  start: 'Start here',
  next: (chapter: string) => `Next, in “${chapter}”`,
  breadcrumb: (chapter: string, number: number, count: number) => `${chapter}, ${number} of ${count}`,
  allDone: { main: 'You have answered every question.', rest: 'Run any of them again.' },
  done: 'done',
  areas: {
    logs: 'The log',
    delivery: 'Producers',
    replication: 'Replication',
    consumers: 'Consumer groups',
    transactions: 'Exactly once',
    cleaning: 'Compaction and retention',
    queues: 'Share groups',
  },
  noSuchLab: 'There is no lab with this name.',
  notStarted: (reason: string) => `The practice cluster did not start, so no lab can run: ${reason}`,
  cluster: {
    off: 'The practice cluster is stopped',
    starting: 'The practice cluster is starting',
    ready: 'Practice cluster: 3 brokers',
    failed: 'The practice cluster did not start',
  },
} as const
