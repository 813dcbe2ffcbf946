import { z } from 'zod'
import type { AccessView, QuotaView, TokenSecret, TokensView } from './views/access.ts'
import type {
  AppInfo,
  AuditEntry,
  ConnectionTestStep,
  ConnectionView,
  Notice,
  Preferences,
  SchemaFolderView,
} from './views/app.ts'
import type {
  ClientSnippet,
  ClusterEvent,
  ClusterFeatures,
  ClusterOverview,
  ClusterStatus,
  ConnectionHealth,
  DataDirectorySize,
  LocalBrokerView,
  LocalClusterView,
  LocalPermissions,
  LocalProperties,
  LocalSecurity,
  RateSample,
  RetireProgress,
  SampleShopView,
} from './views/cluster.ts'
import type { ConfigCheck, ConnectCluster, ConnectorDetail, ConnectorOffset, ConnectorPlugin } from './views/connect.ts'
import type { DirectoriesItem } from './views/directories.ts'
import type { CompactionForecastItem, StorageForecast, TopicForecast } from './views/forecast.ts'
import type { GroupDetail, GroupLagLine, GroupList, LagHistory, LagItem, RebalanceEvent, Stand } from './views/groups.ts'
import type {
  BytesChunk,
  FieldAnswer,
  InferredSchemas,
  ProduceProgress,
  Produced,
  RecordDetail,
  RecordLocation,
  RecordPage,
  RecordSession,
  TextChunk,
  TopicSchemas,
  UsualTypes,
} from './views/records.ts'
import type {
  ConfigDefinition,
  ConfigEntry,
  NamedOutcome,
  TopicConsumers,
  TopicCreated,
  TopicDetail,
  TopicLags,
  TopicLayout,
  TopicList,
  TopicListPart,
  TopicMarks,
} from './views/topics.ts'
import type { ConsumerLabItem } from './views/lab-consumer.ts'
import type { KeyPage, KeysProgress } from './views/keys.ts'
import type { ExperimentItem, ExperimentView, PracticeClusterView } from './views/labs.ts'
import type { FollowedRecord, ProducerLabItem } from './views/lab-producer.ts'
import type { MaintenanceRun } from './views/maintenance.ts'
import type { MetadataRecords, MetadataState } from './views/metadata.ts'
import type { KeyStoreContents, PastedConnection } from './views/pasted.ts'
import type { ReassignmentPlan, ReassignmentView } from './views/reassignments.ts'
import type {
  OutlinedVersion,
  RecordsFit,
  RegisteredVersion,
  SchemaOutline,
  SchemaReferrer,
  SchemaUses,
  SchemaVerdict,
  SchemaVersion,
  SubjectAnswer,
  SubjectDetail,
  SubjectList,
} from './views/registry.ts'
import type { DeletedOffsets, ResetPlan, ResetResult } from './views/resets.ts'
import type { Histogram, ScanItem, TailItem } from './views/search.ts'
import type { BatchDetail, BatchWindow, PartitionStorage, RecordBytes, SeekExplanation, SegmentStorage } from './views/storage.ts'
import type { TopicStorageItem } from './views/topic-storage.ts'
import type { TransactionBatches, TransactionList, TransactionStep } from './views/transactions.ts'
import type { TimelineEvent, TimelineLag, TimelineWindow } from './views/timeline.ts'
import type { TraceItem } from './views/trace.ts'
import type { ImportPreview, TransferProgress } from './views/transfer.ts'
import * as access from './inputs/access.ts'
import * as app from './inputs/app.ts'
import { nothing, onConnection, onGroup, onTopic } from './inputs/common.ts'
import * as connect from './inputs/connect.ts'
import * as forecast from './inputs/forecast.ts'
import * as groups from './inputs/groups.ts'
import * as keys from './inputs/keys.ts'
import { consumerLab, consumerLabAction } from './inputs/lab-consumer.ts'
import * as labs from './inputs/labs.ts'
import { producerLabSettings } from './inputs/lab-producer.ts'
import { maintainedPartition } from './inputs/maintenance.ts'
import * as metadata from './inputs/metadata.ts'
import * as records from './inputs/records.ts'
import * as registry from './inputs/registry.ts'
import * as search from './inputs/search.ts'
import * as storage from './inputs/storage.ts'
import * as timeline from './inputs/timeline.ts'
import * as topics from './inputs/topics.ts'
import { followTrace } from './inputs/trace.ts'
import * as transactions from './inputs/transactions.ts'
import * as transfer from './inputs/transfer.ts'

/**
 * All calls and streams between the window and the main process. The main process validates the inputs. The window imports this
 * file only for its types. A call returns one answer, a stream yields items until it is cancelled.
 */
export interface Call<In extends z.ZodType, Out> {
  readonly kind: 'call'
  readonly input: In
  readonly output?: Out
}
export interface Stream<In extends z.ZodType, Item> {
  readonly kind: 'stream'
  readonly input: In
  readonly item?: Item
}
const call =
  <Out>() =>
  <In extends z.ZodType>(input: In): Call<In, Out> => ({ kind: 'call', input })
const stream =
  <Item>() =>
  <In extends z.ZodType>(input: In): Stream<In, Item> => ({ kind: 'stream', input })

export const contract = {
  'app.info': call<AppInfo>()(nothing),
  /** The notices since the app was started (at most 200), then new ones. */
  'app.notices': stream<Notice>()(nothing),
  /** Opens the system's dialog. Null if it was cancelled. Only the desktop program has one. */
  'app.chooseFolder': call<string | null>()(nothing),
  'settings.read': call<Preferences>()(nothing),
  'settings.write': call<Preferences>()(app.preferencesPatch),
  /** The schema folder: its current content, then every change. */
  'schemas.watch': stream<SchemaFolderView>()(nothing),

  /** The whole list, initially and after every change. */
  'connections.watch': stream<readonly ConnectionView[]>()(nothing),
  'connections.add': call<ConnectionView>()(app.addConnection),
  'connections.update': call<ConnectionView>()(app.updateConnection),
  'connections.remove': call<null>()(onConnection),
  /**
   * Changes to other clusters, and resets of the local one: first the stored entries (at most 1,000, also from earlier runs),
   * then new ones.
   */
  'connections.audit': stream<AuditEntry>()(app.audit),
  'connections.test': call<readonly ConnectionTestStep[]>()(app.testConnection),
  /**
   * Client settings in any common format: properties, YAML, JSON, command-line arguments, source code. Files that they refer to
   * are read.
   */
  'connections.readSettings': call<PastedConnection>()(app.readSettings),
  /** PKCS12, JKS or PEM. */
  'connections.readKeyStore': call<KeyStoreContents>()(app.readKeyStore),

  /** Each cluster as soon as it answers or fails, then every five seconds. One that refuses the sign-in is not asked again. */
  'health.watch': stream<readonly ConnectionHealth[]>()(app.watchHealth),
  /** Favourites and notes of topics, initially and after every change. */
  'marks.watch': stream<TopicMarks>()(onConnection),
  'marks.set': call<null>()(app.setMarks),

  'cluster.overview': call<ClusterOverview>()(onConnection),
  'cluster.features': call<ClusterFeatures>()(onConnection),
  'cluster.snippets': call<readonly ClientSnippet[]>()(onConnection),
  'cluster.status': stream<ClusterStatus>()(onConnection),
  /** First one item with the samples of the last 15 minutes, then each new one. */
  'cluster.rates': stream<readonly RateSample[]>()(onConnection),

  /** First one item with the last events (at most 1,000), then each new one. */
  'cluster.events': stream<readonly ClusterEvent[]>()(onConnection),

  /** The state of the local cluster, initially and after every change. */
  'local.watch': stream<LocalClusterView>()(nothing),
  /** The size of the data directory; null without a local cluster. */
  'local.dataSize': call<DataDirectorySize | null>()(nothing),
  /** Server properties of the local cluster; null if there is none. */
  'local.properties': call<LocalProperties | null>()(nothing),
  /**
   * Saved permanently; each broker uses them after its next start. Throws BAD_INPUT for values with which no broker can start.
   */
  'local.setProperties': call<null>()(app.setLocalProperties),
  /** The listener with TLS and sign-in; null while the local cluster has none. */
  'local.security': call<LocalSecurity | null>()(nothing),
  /** Opens that listener beside the plain one, which keeps working. Repeat it to add names to the certificate. */
  'local.secure': call<LocalSecurity>()(app.secureLocal),
  /** Closes the plain listener of a secured cluster to applications, or opens it again. */
  'local.closePlain': call<LocalSecurity>()(access.closePlain),
  /** Lets the brokers pretend a mishap, until the next call or the end of the program. */
  'local.rehearse': call<null>()(access.rehearse),
  /** The settings of a user for one kind of client, with the password: for the clipboard, never for a log. */
  'local.clientSettings': call<{ readonly text: string }>()(app.clientSettings),
  /** What users needed permission for since the brokers started, and the smallest set of permissions for that. */
  'local.permissions': call<LocalPermissions>()(nothing),
  /** Lets these users do everything from now on, so that one sees what they need. An empty list ends it; what was noted stays. */
  'local.learnPermissions': call<LocalPermissions>()(app.learnPermissions),
  'local.start': call<null>()(nothing),
  'local.stop': call<null>()(nothing),
  'local.startBroker': call<null>()(app.onBroker),
  'local.stopBroker': call<null>()(app.onBroker),
  /** Ends the broker's thread immediately, as a crash would. */
  'local.killBroker': call<null>()(app.onBroker),
  'local.restartBroker': call<null>()(app.onBroker),
  /** Adds a broker to the running cluster. Returns when it accepts requests. */
  'local.addBroker': call<LocalBrokerView>()(app.addBroker),
  /**
   * Moves the replicas to other brokers, then stops and removes the broker. Ends with `done`. Cancelling while replicas are
   * moving cancels the moves.
   */
  'local.retireBroker': stream<RetireProgress>()(app.retireBroker),
  /** Stops the broker, deletes its replicas and starts it again, so that it copies everything from the other brokers. */
  'local.emptyBroker': call<null>()(app.onBroker),
  /** Stops all brokers, deletes all their files and starts a new cluster. Returns when it accepts requests. */
  'local.reset': call<null>()(app.resetLocal),

  'topics.list': call<TopicList>()(topics.listTopics),
  /**
   * All topics, including internal ones, in parts of at most 500: first the current list, then changes. For long lists that stay
   * open.
   */
  'topics.watch': stream<TopicListPart>()(onConnection),
  /** The groups and highest lag of all topics. Sends no requests to the cluster. */
  'topics.lags': call<TopicLags>()(onConnection),
  'topics.consumers': call<TopicConsumers>()(onTopic),
  'topics.planLayout': call<TopicLayout>()(topics.planLayout),
  'topics.detail': call<TopicDetail>()(onTopic),
  'topics.create': call<TopicCreated>()(topics.createTopic),
  'topics.delete': call<readonly NamedOutcome[]>()(topics.deleteTopics),
  'topics.addPartitions': call<null>()(topics.addPartitions),
  'topics.empty': call<null>()(topics.emptyTopic),
  'topics.config': call<readonly ConfigEntry[]>()(onTopic),
  'topics.alterConfig': call<null>()(topics.alterTopicConfig),
  'topics.configDefinitions': call<readonly ConfigDefinition[]>()(onConnection),
  /** The result for each partition: whether its preferred replica is now the leader. */
  'topics.electLeaders': call<readonly NamedOutcome[]>()(topics.electLeaders),
  'topics.planReassignment': call<ReassignmentPlan>()(topics.planReassignment),
  'topics.reassign': call<null>()(topics.reassign),
  'topics.cancelReassignment': call<null>()(topics.cancelReassignment),
  /** The running reassignments, every two seconds until the signal aborts. Empty when all are done. */
  'topics.reassignments': stream<readonly ReassignmentView[]>()(onConnection),

  /**
   * Opens a session, which keeps readers and buffers. It ends with `records.close`. Of the others, the newest 1,024 can be used; an older
   * one fails with NOT_FOUND, and has to be opened again at a cut.
   */
  'records.open': call<RecordSession>()(records.openRecords),
  'records.page': call<RecordPage>()(records.pageOfRecords),
  'records.close': call<null>()(z.object({ session: records.session })),
  'records.detail': call<RecordDetail>()(records.recordDetail),
  'records.bytes': call<BytesChunk>()(records.recordBytes),
  /** The position of the record in the files of its replicas. */
  'records.location': call<RecordLocation>()(records.recordLocation),
  'records.text': call<TextChunk>()(records.recordText),
  /** The innermost field at a position of the text, or around some bytes. */
  'records.field': call<FieldAnswer>()(records.recordField),
  'records.produce': call<Produced>()(records.produceOne),
  /** Subjects that records of the topic use, after its name or as its newest records say; null: the connection has no registry. */
  'records.topicSchemas': call<TopicSchemas | null>()(onTopic),
  /** JSON that fits the newest schema of a subject, to be changed and sent. */
  'records.sample': call<string>()(records.sample),
  /** Schemas that the newest JSON records of a topic fit; null: there are none. */
  'records.inferSchemas': call<InferredSchemas | null>()(records.inferSchemas),
  'records.usualTypes': call<UsualTypes>()(records.inferSchemas),
  /** The subjects of the connection's schema registry, sorted; null if it has none. */
  'registry.subjects': call<readonly string[] | null>()(onConnection),
  /** Sends many records from a template or a file. Ends after the last one, or with its signal. */
  'records.produceMany': stream<ProduceProgress>()(records.produceMany),
  /** Commits or aborts the transaction of a run in the state `waiting`. */
  'records.endProduce': call<null>()(records.endProduce),
  /** The result of a template: one text per record. */
  'records.previewTemplate': call<readonly string[]>()(records.previewTemplate),
  /** Reads all records of a range and returns those that match. Ends after the range, or with its signal. */
  'records.scan': stream<ScanItem>()(search.scanRecords),
  /** Tests a filter with one record. Throws BAD_INPUT for an invalid filter. */
  'records.testFilter': call<boolean>()(search.testFilter),
  /** New records as they arrive. */
  'records.tail': stream<TailItem>()(search.tailRecords),
  'records.histogram': call<Histogram>()(search.histogram),
  /**
   * Reads a topic as a table with the newest record of each key. Stays open as long as the table is needed; `keys.page` reads from it.
   * At most four are open: the one that was not used for the longest time is then closed with REFUSED.
   */
  'keys.read': stream<KeysProgress>()(keys.readKeys),
  /** Throws NOT_FOUND when the table is closed. */
  'keys.page': call<KeyPage>()(keys.pageOfKeys),
  /** Writes a file on this machine. */
  'transfer.export': stream<TransferProgress>()(transfer.exportRecords),
  /** Takes a file from the window, piece by piece, so that it can be imported. Returns its path. */
  'transfer.upload': call<string>()(transfer.uploadFile),
  'transfer.download': call<BytesChunk>()(transfer.downloadFile),
  /** How an import would interpret a file, with its first records. Nothing is written. */
  'transfer.preview': call<ImportPreview>()(transfer.previewImport),
  /**
   * Checks the whole file first. If a line cannot be imported or is ambiguous, the file is refused before anything is written.
   */
  'transfer.import': stream<TransferProgress>()(transfer.importRecords),

  /** The files of a partition, if they are on this machine. These calls only read them. */
  /** The segments of all partitions, as they are read, and then every change. */
  'storage.topic': stream<TopicStorageItem>()(onTopic),
  'storage.partition': call<PartitionStorage>()(storage.partitionStorage),
  'storage.segment': call<SegmentStorage>()(storage.segmentStorage),
  'storage.batches': call<BatchWindow>()(storage.segmentBatches),
  'storage.batch': call<BatchDetail>()(storage.batchDetail),
  'storage.record': call<RecordBytes>()(storage.recordBytes),
  'storage.seek': call<SeekExplanation>()(storage.explainSeek),
  /** What retention and compaction will do to a replica, under its settings and under others. */
  'storage.forecast': call<StorageForecast>()(forecast.storageForecast),
  /** What the next retention check deletes in a whole topic. Works for every cluster. */
  'storage.topicForecast': call<TopicForecast>()(forecast.topicForecast),
  /** Reads the records that a compaction pass would read. Ends with the result, or with its signal. */
  'storage.compactionForecast': stream<CompactionForecastItem>()(forecast.compactionForecast),

  /** These change the log files of the local brokers now, instead of when it is due. Refused for other clusters. */
  'storage.roll': call<MaintenanceRun>()(maintainedPartition),
  /** Deletes what the retention settings allow. */
  'storage.applyRetention': call<MaintenanceRun>()(maintainedPartition),
  /** One pass, whatever the dirty ratio. It can take minutes, and continues when the call is cancelled. */
  'storage.compact': call<MaintenanceRun>()(maintainedPartition),

  /** What is in the log directories on this machine, as it is read, and then every change. */
  'directories.watch': stream<DirectoriesItem>()(onConnection),

  /** All records of all topics that have one text: a trace id, a correlation id, a key. Ends by itself, or with its signal. */
  'trace.follow': stream<TraceItem>()(followTrace),
  /** All subjects by name. Null: the connection names no registry. */
  'registry.list': call<SubjectList | null>()(registry.listSubjects),
  /** What the list does not tell, of the subjects that somebody looks at. */
  'registry.facts': call<readonly SubjectAnswer[]>()(registry.subjectFacts),
  /** The full names of the messages that the newest schema of a subject defines. Empty for schemas other than Protobuf. */
  'registry.messages': call<readonly string[]>()(registry.onSubject),
  'registry.subject': call<SubjectDetail>()(registry.onSubject),
  'registry.version': call<SchemaVersion>()(registry.onVersion),
  'registry.outlines': call<readonly OutlinedVersion[]>()(registry.onVersions),
  /** The fields of a draft. */
  'registry.outline': call<SchemaOutline>()(registry.outlineSchema),
  /** The text of a draft with one more optional field. Registers nothing. */
  'registry.addField': call<string>()(registry.addField),
  /** Schemas that refer to a version, at most 100. */
  'registry.referrers': call<readonly SchemaReferrer[]>()(registry.onVersion),
  /** Whether a schema could be registered now, and what keeps it from that. */
  'registry.judge': call<SchemaVerdict>()(registry.judgeSchema),
  /** Whether the newest records of a topic can be read with a schema. */
  'registry.fit': call<RecordsFit>()(registry.fitRecords),
  /** Which topics have recent records with a schema of a subject. */
  'registry.uses': call<SchemaUses>()(registry.findUses),
  'registry.register': call<RegisteredVersion>()(registry.registerSchema),
  'registry.setLevel': call<null>()(registry.setLevel),
  'registry.delete': call<null>()(registry.deleteSchemas),

  /** All connectors with their tasks. Null: the connection names no Kafka Connect cluster. */
  'connect.list': call<ConnectCluster | null>()(onConnection),
  'connect.plugins': call<readonly ConnectorPlugin[]>()(onConnection),
  'connect.connector': call<ConnectorDetail>()(connect.onConnector),
  /** What the worker says about settings. It runs the connector's own checks, so read-only connections refuse it. */
  'connect.validate': call<ConfigCheck>()(connect.connectorConfig),
  /** Creates a connector, or replaces all its settings. */
  'connect.save': call<null>()(connect.connectorConfig),
  /** Returns when the worker has accepted it. The state follows a moment later. */
  'connect.control': call<null>()(connect.controlConnector),
  'connect.restartTask': call<null>()(connect.onTask),
  'connect.delete': call<null>()(connect.onConnector),
  'connect.offsets': call<readonly ConnectorOffset[]>()(connect.onConnector),
  /** These two need a stopped connector. */
  'connect.alterOffsets': call<null>()(connect.alterOffsets),
  'connect.resetOffsets': call<null>()(connect.onConnector),

  'groups.list': call<GroupList>()(onConnection),
  'groups.detail': call<GroupDetail>()(onGroup),
  'groups.lagHistory': call<LagHistory>()(groups.lagHistory),
  /** The lag of the 50 groups with the highest. */
  'groups.lagLines': call<readonly GroupLagLine[]>()(groups.lagLines),
  /** Where groups stood still. */
  'groups.stands': call<readonly Stand[]>()(groups.stands),
  'groups.planReset': call<ResetPlan>()(groups.planReset),
  'groups.applyReset': call<ResetResult>()(groups.applyReset),
  'groups.delete': call<null>()(onGroup),
  /** Refused while members are subscribed to the topic. */
  'groups.deleteOffsets': call<DeletedOffsets>()(groups.deleteOffsets),
  'groups.lag': stream<LagItem>()(onGroup),
  /** First one item with the last rebalances of the group, then each new one. */
  'groups.rebalances': stream<readonly RebalanceEvent[]>()(onGroup),

  /** The brokers that labs run on. They start with this question, and end a while after the last one who asks has gone. */
  'labs.cluster': stream<PracticeClusterView>()(nothing),
  /** A consumer group to play with, until the stream is closed: what it does, about ten times a second. */
  'labs.consumer': stream<ConsumerLabItem>()(consumerLab),
  'labs.consumerAct': call<null>()(consumerLabAction),
  /** The producer lab: a program that sends records until the stream is cancelled. */
  'labs.produce': stream<ProducerLabItem>()(producerLabSettings),
  /** At once, while the program goes on. */
  'labs.changeProducer': call<null>()(producerLabSettings),
  /** The program sends one more record; tells how far it is until it is acknowledged. */
  'labs.followRecord': stream<FollowedRecord>()(nothing),
  'labs.experiments': call<readonly ExperimentView[]>()(nothing),
  /** Does it on the practice cluster. Ends with the outcome; an earlier run of any lab ends first. */
  'labs.runExperiment': stream<ExperimentItem>()(labs.runExperiment),

  /** What the quorum knows, or knew, from the metadata log on this machine. */
  'metadata.state': call<MetadataState>()(metadata.metadataState),
  'metadata.records': call<MetadataRecords>()(metadata.metadataRecords),

  /** What happened in a cluster: of the last 14 days, as far as the app was running. */
  'timeline.window': call<TimelineWindow>()(timeline.timelineWindow),
  /** New events as they happen, and those that have ended or grown since they were sent. */
  'timeline.follow': stream<readonly TimelineEvent[]>()(timeline.followTimeline),
  'timeline.lag': call<TimelineLag>()(timeline.timelineLag),

  /** Users, and rules about who may do what. */
  'access.read': call<AccessView>()(onConnection),
  /** Adds rules, then removes others. Those that exist already, or no longer, change nothing. */
  'access.changeRules': call<null>()(access.changeRules),
  /** Creates the user if there is none. The password leaves this machine only as a salted hash. */
  'access.setPassword': call<null>()(access.setPassword),
  'access.removeUser': call<null>()(access.onUser),
  /** Null if the cluster does not tell. */
  'access.quotas': call<readonly QuotaView[] | null>()(onConnection),
  'access.setQuota': call<null>()(access.setQuota),
  /** The delegation tokens that the user of the connection may see, without their secrets. */
  'access.tokens': call<TokensView>()(onConnection),
  'access.createToken': call<{ readonly tokenId: string }>()(access.createToken),
  'access.renewToken': call<null>()(access.renewToken),
  'access.expireToken': call<null>()(access.onToken),
  /** For the clipboard, never for a log. */
  'access.tokenSecret': call<TokenSecret>()(access.onToken),

  'transactions.list': call<TransactionList>()(onConnection),
  /** What the coordinators wrote down, from `__transaction_state`: in parts, until the signal ends. */
  'transactions.steps': stream<readonly TransactionStep[]>()(transactions.transactionSteps),
  /** What one producer wrote into partitions, with the markers. */
  'transactions.batches': call<TransactionBatches>()(transactions.transactionBatches),
  /** Fences the producer; its coordinator then aborts what is open. */
  'transactions.abort': call<null>()(transactions.abortTransaction),
  /** Writes the missing marker into one partition. */
  'transactions.abortHanging': call<null>()(transactions.abortHanging),

  'sampleShop.watch': stream<SampleShopView>()(onConnection),
  'sampleShop.start': call<null>()(onConnection.extend({ ordersPerSecond: app.shopRate.shape.ordersPerSecond.default(20) })),
  'sampleShop.rate': call<null>()(onConnection.extend(app.shopRate.shape)),
  /** Makes the shop's consumers leave their groups, so that offsets can be reset, or join them again. Its producers continue. */
  'sampleShop.read': call<null>()(onConnection.extend({ isReading: z.boolean() })),
  /** Stops the shop and deletes its topics and groups. */
  'sampleShop.stop': call<null>()(onConnection),
} as const

type Contract = typeof contract
type NamesOf<K extends 'call' | 'stream'> = { [N in keyof Contract]: Contract[N]['kind'] extends K ? N : never }[keyof Contract]
export type CallName = NamesOf<'call'>
export type StreamName = NamesOf<'stream'>
/** The input as the window passes it. Fields with a default are optional. */
export type InputOf<N extends keyof Contract> = z.input<Contract[N]['input']>
/** The input as a use case receives it: validated, with defaults. */
export type ParsedOf<N extends keyof Contract> = z.output<Contract[N]['input']>
export type OutputOf<N extends CallName> = Contract[N] extends Call<z.ZodType, infer Out> ? Out : never
export type ItemOf<N extends StreamName> = Contract[N] extends Stream<z.ZodType, infer Item> ? Item : never

/** The window's access to the contract, however it is connected. */
export interface Bridge {
  call<N extends CallName>(name: N, input: InputOf<N>, signal?: AbortSignal): Promise<OutputOf<N>>
  /** Ends when the signal aborts or when the loop that reads it ends. Throws FailureError. */
  stream<N extends StreamName>(name: N, input: InputOf<N>, signal?: AbortSignal): AsyncIterable<ItemOf<N>>
}
