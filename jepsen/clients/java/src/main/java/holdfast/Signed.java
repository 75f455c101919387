package holdfast;

import java.net.URI;
import java.time.Duration;
import java.util.Map;
import software.amazon.awssdk.auth.credentials.EnvironmentVariableCredentialsProvider;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4HttpSigner;
import software.amazon.awssdk.services.sns.SnsClient;
import software.amazon.awssdk.services.sqs.SqsClient;

/** The SDK for Java as a client of signatures/check.sh. */
public final class Signed {
  private Signed() {}

  public static void main(String[] args) {
    URI endpoint = URI.create(System.getenv("AWS_ENDPOINT_URL"));
    if (args.length > 0 && args[0].equals("presign")) {
      System.out.println(presign(endpoint.resolve("/?Action=ListTopics&Version=2010-03-31")));
      return;
    }
    try (SqsClient sqs = SqsClient.builder().endpointOverride(endpoint).build();
        SnsClient sns = SnsClient.builder().endpointOverride(endpoint).build()) {
      sqs.createQueue(r -> r.queueName("java").tags(Map.of("text", "ä + b")));
      sns.createTopic(r -> r.name("java"));
    } catch (AwsServiceException e) {
      System.err.println(e.awsErrorDetails());
      System.exit(1);
    }
  }

  private static URI presign(URI url) {
    return AwsV4HttpSigner.create()
        .sign(r -> r.identity(EnvironmentVariableCredentialsProvider.create().resolveCredentials())
            .request(SdkHttpRequest.builder().method(SdkHttpMethod.GET).uri(url).build())
            .putProperty(AwsV4HttpSigner.SERVICE_SIGNING_NAME, "sns")
            .putProperty(AwsV4HttpSigner.REGION_NAME, System.getenv("AWS_REGION"))
            .putProperty(AwsV4HttpSigner.AUTH_LOCATION, AwsV4HttpSigner.AuthLocation.QUERY_STRING)
            .putProperty(AwsV4HttpSigner.EXPIRATION_DURATION, Duration.ofHours(1)))
        .request()
        .getUri();
  }
}
