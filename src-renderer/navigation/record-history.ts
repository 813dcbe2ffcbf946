import type { HistoryTarget } from './addresses.ts'
import { historyRoute } from './record-route.ts'
import { openPage } from './tabs.ts'

export const openRecordHistory = (connection: string, target: HistoryTarget): void => openPage(historyRoute(connection, target))
