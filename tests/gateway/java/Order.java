import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.openapitools.client.ApiClient;
import org.openapitools.client.ApiException;
import org.openapitools.client.api.DefinitionsApi;
import org.openapitools.client.api.EventsApi;
import org.openapitools.client.api.WorkflowsApi;
import org.openapitools.client.model.CloudEvent;
import org.openapitools.client.model.StartRequest;

/** Deploys and runs the order example through the generated client, and prints what it sees. */
public final class Order {
    public static void main(String[] arguments) throws Exception {
        var client = new ApiClient();
        client.updateBaseUri(System.getenv("PAWL_URL"));
        client.setRequestInterceptor(
                request -> request.header("Authorization", "Bearer " + System.getenv("PAWL_TOKEN")));
        var workflows = new WorkflowsApi(client);
        var id = "java/order 1";

        var source = Files.readString(Path.of(System.getenv("DEFINITION")));
        var deployed = new DefinitionsApi(client).deployDefinition("shop", source, null, null);
        System.out.println("deployed " + deployed.getName());

        var order = client.getObjectMapper().readValue(System.getenv("ORDER"), Map.class);
        var start = new StartRequest().definition("order").workflowId(id).input(order);
        var key = UUID.randomUUID().toString();
        var result = workflows.startWorkflow("shop", start, key, null, null, null);
        var output = workflows.getRunResult("shop", result.getRun(), "wait=60", null).getOutput();
        System.out.println("output " + ((Map<?, ?>) output).get("status"));

        var lookup = WorkflowsApi.APIGetWorkflowRequest.newBuilder().namespace("shop");
        var workflow = workflows.getWorkflow(lookup.workflowId(id).build());
        System.out.println("status " + workflow.getStatus());
        var history = WorkflowsApi.APIGetWorkflowHistoryRequest.newBuilder().namespace("shop");
        var events = workflows.getWorkflowHistory(history.workflowId(id).build()).getEvents();
        System.out.println("last " + events.get(events.size() - 1).getEvent());
        var search = WorkflowsApi.APIListWorkflowsRequest.newBuilder();
        var page = workflows.listWorkflows(search.namespace("-").q("status = completed").build());
        System.out.println("found " + page.getWorkflows().get(0).getWorkflowId());

        var event = new CloudEvent().type("order.paid").id("payment-1").data(List.of(1));
        var receipt = new EventsApi(client).publishEvent("shop", null, null, event);
        System.out.println("published " + receipt.getId());
        try {
            workflows.getWorkflow(lookup.workflowId("missing").build());
        } catch (ApiException error) {
            System.out.println("missing " + error.getCode());
        }
    }
}
