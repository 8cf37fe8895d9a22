import { HeadBucketCommand, S3Client, S3ServiceException, type S3ClientConfig } from '@aws-sdk/client-s3';
import { withinPatience } from './within-patience.ts';

/** Region to ask first if none is configured. S3 answers there for every bucket and names the bucket's region. */
const FIRST_REGION = 'us-east-1';

/**
 * Returns a function that finds a bucket's region, which is needed to sign requests. Takes the region from S3's response, else from the
 * configuration. The AWS SDK's `followRegionRedirects` is not enough: it only reacts to a failed request, and presigning a URL sends no
 * request.
 */
export function bucketRegion(request: {
  readonly bucket: string;
  readonly configured: string | undefined;
  readonly client: S3ClientConfig;
  readonly patienceMs: number;
}): () => Promise<string> {
  let found: Promise<string> | undefined;
  const find = async (): Promise<string> => {
    const region = request.configured ?? (await chosenRegion());
    const client = new S3Client({ ...request.client, region });
    try {
      const { signal } = new AbortController();
      const { BucketRegion } = await withinPatience({ signal, ms: request.patienceMs }, (abortSignal) =>
        client.send(new HeadBucketCommand({ Bucket: request.bucket }), { abortSignal }),
      );
      return BucketRegion ?? region;
    } catch (error) {
      // S3's error answers also name the bucket's region. The error itself is ignored, because the next request will report it.
      if (error instanceof S3ServiceException) return error.$response?.headers['x-amz-bucket-region'] ?? region;
      throw error;
    } finally {
      client.destroy();
    }
  };
  return () => {
    found ??= find().catch((error: unknown) => {
      found = undefined;
      throw error;
    });
    return found;
  };
}

/** Returns the region that AWS's own tools would use: from the environment, else from the profile. */
async function chosenRegion(): Promise<string> {
  const { AWS_REGION, AWS_DEFAULT_REGION } = process.env;
  const [given] = [AWS_REGION, AWS_DEFAULT_REGION].filter((region) => region !== undefined && region !== '');
  return given ?? new S3Client({}).config.region().catch(() => FIRST_REGION);
}
