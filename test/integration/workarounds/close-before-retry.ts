/** Calls the server at the given address with Temporal's own retries, and closes the connection while the first retry waits. */
import { Connection, makeGrpcRetryInterceptor } from '@temporalio/client';

const retries = makeGrpcRetryInterceptor({
  retryableDecider: (attempt) => attempt === 1,
  delayFunction() {
    void connection.close();
    return 0;
  },
});
const connection: Connection = Connection.lazy({
  address: process.argv[2] ?? '',
  interceptors: [retries],
  channelArgs: { 'grpc.enable_http_proxy': 0 },
});

process.once('uncaughtException', ({ message }) => process.stdout.write(`uncaught: ${message}`));
void connection.workflowService.getSystemInfo({}).catch(() => process.stdout.write('rejected'));
